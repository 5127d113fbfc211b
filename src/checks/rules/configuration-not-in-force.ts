import {
  type Address,
  addressText,
  type Host,
  isSameAddress,
  operationIn,
  type Route,
  viewOf,
} from "#model/index.js";
import { FAMILIES, formatIp, IPV6, samePrefix } from "#model/ip/index.js";
import { quotedAnd } from "#model/text/index.js";
import { describeRoute } from "#simulate/dataplane/index.js";
import { findUnloaded, nameOfUnloaded, type UnloadedSetting } from "#simulate/live/index.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * A plan makes the same comparison before it reloads a host.
 *
 * @check The config files have a setting that the live host lacks, so the next reboot will change the network. It is an
 * error if the host is known to have the checkout's files, and otherwise a warning. Hosts whose files are not fully
 * understood are skipped. [`route-not-from-cold-boot`](#route-not-from-cold-boot) covers the opposite case.
 *
 * The check also warns of an IPv6 address that failed duplicate address detection.
 *
 * **Fix:** Load the setting with [`pointsman apply`](team.md#drift), or correct the file.
 */
export const configurationNotInForce = defineRule({
  name: "configuration-not-in-force",
  title: "A configured setting is not active",
  explanation:
    "A config file was edited but not applied, or the host was changed manually. The network will change at the next reboot or link flap, and a plan made from the files starts from the wrong state.",
  check,
});

function check({ snapshot, booted, configurations, today, heldFiles }: CheckInput): readonly Found[] {
  // The target of a change has its files before its guarded steps have loaded them.
  if (booted === null || today !== undefined) return [];
  return [...snapshot.hosts.values()].flatMap((host) => {
    const [files, configuration] = [booted.hosts.get(host.id), configurations.get(host.id)];
    if (files === undefined || configuration === undefined) return [];
    const hasFiles =
      heldFiles?.hosts.includes(host.id) && !heldFiles.others.some((file) => file.host === host.id);
    const unloaded = findUnloaded(host, { configuration, booted: files });
    return [
      ...unloaded.map((each) => (hasFiles ? describeDrift(each, host) : describe(each, host))),
      ...findFailedAddresses(viewOf(host, IPV6), viewOf(files, IPV6)),
    ];
  });
}

/** The host has the checkout's files, so no edit is on its way to it. */
function describeDrift(unloaded: UnloadedSetting, host: Host): Found {
  const restore = `To load it, run \`pointsman apply --accept ${nameOfUnloaded(unloaded)}\`. Otherwise correct`;
  const wayOut = `${unloaded.operations.length > 0 ? restore : "Correct"} this line, or the next reboot will change the network.`;
  return { ...describe(unloaded, host), severity: "error", wayOut };
}

function describe({ setting, source, operations }: UnloadedSetting, host: Host): Found {
  const evidence = FAMILIES.flatMap((family) =>
    operations.flatMap((operation) => {
      const own = operationIn(operation, family);
      if (own?.kind === "address-add") return describeAddresses(viewOf(host, family), own.address);
      const isRoute = own?.kind === "route-append" || own?.kind === "route-replace";
      return isRoute ? describeRoutes(viewOf(host, family), own.route) : [];
    }),
  );
  return {
    severity: "warning",
    message: `The config files of \`${host.id}\` set ${setting}, but that is not active.`,
    host: host.id,
    source,
    evidence,
    wayOut:
      "If the network works as it is, correct this line to match the host. Otherwise apply the config. The next reload or reboot will load it.",
  };
}

function describeAddresses(view: Host, wanted: Address): string {
  const held = view.addresses
    .filter(({ link, origin }) => link === wanted.link && origin !== "kernel")
    .map(({ ip, length }) => `${formatIp(ip)}/${length}`);
  const none = `no ${view.isIpv6View ? "IPv6 " : ""}address on that interface`;
  return `the host has ${held.length === 0 ? none : quotedAnd(held)}`;
}

function describeRoutes(view: Host, wanted: Route): string {
  const held = view.routes.filter(
    ({ table, destination }) => table === wanted.table && samePrefix(destination, wanted.destination),
  );
  return `the host has ${held.length === 0 ? "no route to that network" : quotedAnd(held.map(describeRoute))}`;
}

/** Such an address is loaded, and no reload would help it. */
function findFailedAddresses(view: Host, files: Host): readonly Found[] {
  return view.addresses.flatMap((address) => {
    const stated = address.dad === "failed" && files.addresses.find((one) => isSameAddress(one, address));
    if (!stated) return [];
    return {
      severity: "warning",
      message: `The config files of \`${view.id}\` set the address \`${addressText(address)}\`, but that is not active.`,
      host: view.id,
      source: stated.source,
      evidence: ["it is `dadfailed`: another host had it first"],
      wayOut: "Give one of the two hosts another address.",
    } as const;
  });
}
