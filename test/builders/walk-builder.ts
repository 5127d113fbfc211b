import { type Firewall, hostId, linkName, type Snapshot, type StagedHost } from "#model/index.js";
import {
  buildChooser,
  buildSnapshotWorld,
  buildWorld,
  type CompiledHost,
  type CompiledLink,
  compileHost,
  evaluateFlow,
  type FlowKey,
  type FlowResult,
  type Hop,
  startWalk,
  type Walk,
  type World,
} from "#simulate/dataplane/index.js";
import { ip } from "./fleet-builder.js";
import { changeHost, fleet, sure } from "./fleet-text.js";

/** `a` and `b` on one segment, as `fleet` reads it. Further statements are about `a`. */
export const PAIR = "a: e0 on=lan mac=1 10.0.0.1/24; b: e0 on=lan mac=2 10.0.0.2/24; a:";

/** The same in IPv6. */
export const PAIR6 = "a: e0 on=lan mac=1 fd00::1/64; b: e0 on=lan mac=2 fd00::2/64; a:";

/** `a` and `b` on either side of the router `r`. Further statements are about `r`. */
export const ROUTED = `a: e0 on=left mac=1 10.0.1.2/24; route default via 10.0.1.1;
  b: e0 on=right mac=2 10.0.2.2/24; route default via 10.0.2.1;
  r: e0 on=left mac=3 10.0.1.1/24; e1 on=right mac=4 10.0.2.1/24; sysctl ip_forward=1`;

/** The same in IPv6. */
export const ROUTED6 = `a: e0 on=left mac=1 fd01::2/64; route default via fd01::1 dev e0;
  b: e0 on=right mac=2 fd02::2/64; route default via fd02::1 dev e0;
  r: e0 on=left mac=3 fd01::1/64; e1 on=right mac=4 fd02::1/64; sysctl conf.all.forwarding=1 conf.default.forwarding=1`;

/** The hosts of a snapshot, compiled. */
export function statesOf({ hosts }: Snapshot): readonly CompiledHost[] {
  return [...hosts.values()].map(compileHost);
}

/** The first host of these texts, compiled. */
export function compiled(...texts: readonly string[]): CompiledHost {
  return sure(statesOf(fleet(...texts))[0]);
}

/** A link that the host has. */
export function linkOn({ linkByName }: CompiledHost, name = "e0"): CompiledLink {
  return sure(linkByName.get(linkName(name)));
}

/** A snapshot in which one host's firewall has other settings. */
export function changeFirewall(snapshot: Snapshot, id: string, settings: Partial<Firewall>): Snapshot {
  return changeHost(snapshot, id, ({ firewall }) => ({ firewall: { ...sure(firewall), ...settings } }));
}

/** Hosts whose stages are these snapshots. A host that is alike in all has one stage. */
export function stagesOf(...layers: readonly Snapshot[]): readonly StagedHost[] {
  const textOf = (value: unknown) =>
    JSON.stringify(value, (_, part) => (part instanceof Map ? [...part] : part));
  return [...sure(layers[0]).hosts.keys()].map((id) => {
    const stages = layers.map(({ hosts }) => sure(hosts.get(id)));
    return { id, stages: new Set(stages.map(textOf)).size === 1 ? stages.slice(0, 1) : stages };
  });
}

/** The world of those hosts. */
export function worldOf(...layers: readonly Snapshot[]): World {
  return buildWorld(stagesOf(...layers), sure(layers[0]).segments);
}

/** A traced walk that takes the first of all choices. */
export function walkIn(site: Snapshot | World): Walk {
  return startWalk(asWorld(site), buildChooser(), true);
}

/** What a function returns on each combination of its choices. */
export function everyWalk<T>(site: Snapshot | World, run: (walk: Walk) => T): readonly T[] {
  const [world, chooser] = [asWorld(site), buildChooser()];
  const results: T[] = [];
  do results.push(run(startWalk(world, chooser, true)));
  while (chooser.advance());
  return results;
}

/** Evaluates `[POD@]HOST ADDRESS [tcp|udp]`; the port is 80. */
export function trace(site: Snapshot | World, flow: string, more: Partial<FlowKey> = {}): FlowResult {
  const [sender = "", to = "", protocol] = flow.split(" ");
  const [from = "", pod] = sender.split("@").reverse();
  const world = asWorld(site);
  const key: FlowKey = {
    host: sure(world.indexOf.get(hostId(from))),
    to: ip(to),
    ...(pod && { pod: ip(pod) }),
    ...((protocol === "tcp" || protocol === "udp") && { port: { protocol, number: 80 } }),
  };
  return evaluateFlow(world, { ...key, ...more }, true);
}

/** A flow's verdicts, with the first hop that drops it or is unknown. */
export function ending({ verdicts, hops }: FlowResult): string {
  const stop = hops.find(({ decision }) => decision === "drop" || decision === "unknown");
  return stop === undefined ? verdicts.join() : `${verdicts} at ${hopText(stop)}`;
}

/** `HOST LINK: WHY` */
export function hopText({ host, link, why }: Hop): string {
  return `${host}${link === null ? "" : ` ${link}`}: ${why}`;
}

function asWorld(site: Snapshot | World): World {
  return "segments" in site ? buildSnapshotWorld(site) : site;
}
