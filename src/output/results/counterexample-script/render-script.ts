import { renderOperation } from "#formats/iproute2/index.js";
import { err, type Host, type HostId, holdsIp, inFamily, ok, type Result, writeOut } from "#model/index.js";
import { familyOf, formatIp, type Ip } from "#model/ip/index.js";
import { plural, shellCommand } from "#model/text/index.js";
import { type BadState, buildWorldIn } from "#plan/planner/index.js";
import { isHardware, operationsToReach } from "#simulate/boot/index.js";
import { describePackets, evaluateFlow } from "#simulate/dataplane/index.js";
import { VERDICT_TEXT } from "../verdict-text.js";
import { CLOSING, OPENING } from "./script-text.js";

/** With more namespaces and cables than this, the script is no longer a useful demonstration. */
const MAX_HOSTS = 256;

/**
 * A shell script that builds exactly this state in network namespaces, sends the flow, and reports whether the kernel behaves as the
 * counterexample predicts. It needs root, iproute2 and ping, and cleans up after itself.
 *
 * @returns the script, or why there can be none.
 */
export function renderWitnessScript(state: BadState): Result<string, string> {
  if (state.histories.size > MAX_HOSTS)
    return err(`the fleet has ${state.histories.size} hosts, and the limit for a script is ${MAX_HOSTS}`);
  if (restsOnRedirect(state))
    return err("the counterexample depends on a cached ICMP redirect, which a script cannot create");
  if (state.segments.some(({ ports }) => ports.some(({ vlan }) => vlan !== undefined)))
    return err("a port in `segments` has a `vlan`, which the script's switch does not support");
  const hosts = [...state.histories];
  const numbers = new Map(hosts.map(([id], index) => [id, index + 1]));
  const lasts = lastStages(state);
  const built: string[] = [];
  for (const [id, history] of hosts) {
    // Its switches are plain bridges, with no partner for LACP.
    const bond = history.at(-1)?.links.find(({ type }) => type.kind === "bond");
    if (bond !== undefined)
      return err(`\`${bond.name}\` on \`${id}\` is a bond, which a script cannot create`);
    const operations = operationsToReach(history.map((stage) => writeOut(stage, lasts)));
    if (!operations.ok) return operations;
    const commands = operations.value.map((each) => `at ${numbers.get(id) ?? 0} ${renderOperation(each)}`);
    built.push("", `# ${comment(id)}`, ...commands);
  }
  return ok(
    [
      ...headerLines(state),
      OPENING,
      ...wiringLines(state, numbers),
      ...built,
      ...memoryLines(state, numbers),
      ...flowLines(state, numbers),
      CLOSING,
    ].join("\n"),
  );
}

function headerLines({ flow, verdict, stages }: BadState): readonly string[] {
  const expected = verdict === "unknown" ? "unknown" : VERDICT_TEXT[verdict].words;
  return [
    "#!/bin/sh",
    "# Counterexample: reproduces a failing flow in network namespaces on this machine.",
    `# Flow: ${comment(flow.from)} to ${formatIp(flow.to)}${describePackets(flow)}. Expected: ${expected}.`,
    ...whereLines(stages),
    "# Run as root. Exits 0 if the failure is reproduced, 1 if it is not, and 2 if the setup fails.",
  ];
}

function whereLines(stages: BadState["stages"]): readonly string[] {
  if (stages === null) return ["# It fails in the desired state, after every host has changed."];
  if (stages.length === 0) return ["# It fails in every state of the change."];
  const lines = stages.map(({ host, done }) =>
    done === 0
      ? `#   ${comment(host)} has not started`
      : `#   ${comment(host)} has run ${plural(done, "command")}`,
  );
  return ["# It fails when:", ...lines];
}

/** Names are data: a line break or control character in one must not end the comment. */
function comment(text: string): string {
  return text.replaceAll(/[^\x20-\x7e]/g, "?");
}

function wiringLines(
  { histories, segments }: BadState,
  numbers: ReadonlyMap<HostId, number>,
): readonly string[] {
  const places = new Map(
    segments.flatMap(({ ports }, index) =>
      ports.map(({ host, link }) => [`${host} ${link}`, index + 1] as const),
    ),
  );
  const cables = [...histories].flatMap(([id, history]) =>
    (history.at(-1)?.links ?? []).filter(isHardware).map((link) => {
      const host = numbers.get(id) ?? 0;
      const segment = places.get(`${id} ${link.name}`) ?? "";
      const state = link.hasCarrier || !link.isUp ? "up" : "down";
      return shellCommand(["cable", host, link.name, link.mac ?? "", link.mtu, segment, state]);
    }),
  );
  return [
    "",
    "# One switch for each segment.",
    ...segments.map(({ id }, index) => `segment ${index + 1}  # ${comment(id)}`),
    ...[...numbers].map(([id, number]) => `host ${number} ${shellCommand([comment(id)])}`),
    ...cables,
  ];
}

function flowLines(state: BadState, numbers: ReadonlyMap<HostId, number>): readonly string[] {
  const { flow, verdict } = state;
  const sender = numbers.get(flow.from) ?? 0;
  const list = (name: string, hosts: readonly HostId[]): string =>
    `${name}='${[...new Set(hosts)].map((host) => numbers.get(host) ?? 0).join(" ")}'`;
  return [
    "",
    `sender=${sender}`,
    `destination=${formatIp(flow.to)}`,
    `size='${sizeOptions(state)}'`,
    list("owners", ownersOf(state, flow.to)),
    `expected=${verdict}`,
    list("reached", exitsOf(state) === null ? [] : state.path),
    list("missed", missedExits(state)),
    `hosts='${[...numbers.values()].join(" ")}'`,
  ];
}

/** `ping -s` counts neither this header nor that of IP. */
const ICMP_BYTES = 8;

/** The `ping` options for the counterexample's packets: the size that both ends send, or that the path MTU then allows. */
function sizeOptions({ flow, histories, segments }: BadState): string {
  if (flow.size === undefined) return "";
  const world = buildWorldIn({ hosts: lastStages({ histories }), segments }, familyOf(flow.to));
  const { bytes } = evaluateFlow(world, { ...flow, host: world.indexOf.get(flow.from) ?? 0 }, false);
  return bytes === undefined ? "" : `-M do -s ${bytes - familyOf(flow.to).headerBytes - ICMP_BYTES}`;
}

function lastStages({ histories }: Pick<BadState, "histories">): ReadonlyMap<HostId, Host> {
  return new Map([...histories].flatMap(([id, history]) => history.slice(-1).map((last) => [id, last])));
}

function ownersOf(state: BadState, address: Ip): readonly HostId[] {
  const holds = (host: Host): boolean => holdsIp(host, address);
  return [...lastStages(state)].filter(([, host]) => holds(host)).map(([id]) => id);
}

/** For an address that no host owns: where its packets may leave the fleet. */
function exitsOf({ demand, flow }: BadState): readonly HostId[] | null {
  if (typeof demand === "string") return null;
  return demand.exits.map((exit) => (exit === "self" ? flow.from : exit));
}

/** Hosts at which the packet should leave the fleet but which it never reaches. */
function missedExits(state: BadState): readonly HostId[] {
  const passed = new Set([state.flow.from, ...state.path]);
  return (exitsOf(state) ?? []).filter((host) => !passed.has(host));
}

/** A shell function that installs the neighbour entries that hosts have cached in this state, since they could no longer learn them. */
function memoryLines({ memories }: BadState, numbers: ReadonlyMap<HostId, number>): readonly string[] {
  const commands = memories.flatMap(({ host, entry }) => {
    if (entry.kind !== "neighbour") return [];
    const { link, ip, mac } = entry;
    const neighbour = { link, ip, mac, state: "stale", isProxy: false };
    return [
      `  at ${numbers.get(host) ?? 0} ${renderOperation(inFamily({ kind: "neighbour-replace", neighbour }, familyOf(ip)))}`,
    ];
  });
  return ["", "remember() {", ...(commands.length === 0 ? ["  :"] : commands), "}"];
}

/** A redirect can only be learnt from a packet. No command creates its cache entry. */
function restsOnRedirect({ memories }: BadState): boolean {
  return memories.some(({ entry }) => entry.kind === "redirect");
}
