import {
  addedSans,
  areOverlaysAlike,
  areSettingsSame,
  type BackendSettings,
  type EndpointSettings,
  type Host,
  needsRestart,
  type Operation,
  type OwnedPart,
  ownedPart,
  type StartSettings,
} from "#model/index.js";

/** What a member runs with and holds after one step. */
interface Stop {
  readonly settings: StartSettings;
  readonly part: OwnedPart;
}

/** The steps between two stages of a member whose settings change, in either direction; null where it has none, or they are done. */
export function settingsOperations(host: Host, after: Host): readonly Operation[] | null {
  const [from, to] = [host.owners?.settings, after.owners?.settings];
  const [held, wanted] = [ownedPart(host), ownedPart(after)];
  const stops =
    from?.kind === "backend" && to?.kind === "backend"
      ? backendStops({ from, to }, held, wanted)
      : from?.kind === "endpoint" && to?.kind === "endpoint"
        ? endpointStops(from, to).map((settings) => ({ settings, part: held }))
        : [];
  if (from === undefined || stops.length === 0) return null;
  const { service = null, announced = null } = host.owners ?? {};
  return stops.map(({ settings, part }, index): Operation => {
    const step = { from: stops[index - 1]?.settings ?? from, to: settings };
    const isRestart = needsRestart(step);
    return { kind: "owner-acts", service, isRestart, settings: step, announced, expected: part };
  });
}

/**
 * flannel ignores the leases of nodes with another back end, and removes nothing at its start (pkg/backend/route_network.go and
 * pkg/backend/vxlan/vxlan_network.go). So a restart brings the new link alone, and two nodes keep their old entries for each other until
 * both have restarted. A flow meets the entries of one pair: one last step of all nodes covers each moment at which a pair can change them.
 *
 * An agent's first step does nothing. Its way back is the restart, which so comes behind those of the servers in both directions.
 */
function backendStops(
  { from, to }: { readonly from: BackendSettings; readonly to: BackendSettings },
  held: OwnedPart,
  wanted: OwnedPart,
): readonly Stop[] {
  const heard = areOverlaysAlike(held.overlay, wanted.overlay) ? [] : [{ settings: to, part: wanted }];
  if (from.backend === to.backend) return heard;
  const waits = to.isAgent && from.backend !== "either" && to.backend !== "either";
  return [
    ...(waits ? [{ settings: { ...to, backend: "either" } as const, part: held }] : []),
    { settings: to, part: held.overlay === undefined ? wanted : { ...wanted, overlay: held.overlay } },
    ...heard,
  ];
}

/** A server that gets both new names and another URL restarts twice: the URL may lead to a server that lacks the names until then. */
function endpointStops(from: EndpointSettings, to: EndpointSettings): readonly EndpointSettings[] {
  const held = { ...from, holder: to.holder };
  const names = from.server === to.server ? [] : addedSans({ from, to });
  const stops = [held, ...(names.length === 0 ? [] : [{ ...held, earlySans: names }]), to];
  return stops.filter((stop, index) => !areSettingsSame(stops[index - 1] ?? from, stop));
}
