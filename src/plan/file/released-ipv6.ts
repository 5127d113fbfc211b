import {
  type CommandWords,
  EMPTY_IPV6,
  type HostId,
  hostId,
  IPV6_NOT_READ,
  inFamily,
  MAIN_TABLE,
  mapHosts,
  type Operation,
  operation,
  type Snapshot,
  startIpv6,
  tryOperation,
} from "#model/index.js";
import { IPV6, parseIp, parseIpPrefix } from "#model/ip/index.js";
import { shellCommand } from "#model/text/index.js";
import { lastPhaseOf } from "#plan/search/index.js";
import type { HostIpv6, StoredSetting } from "./released-ipv6-schema.js";
import type { PlanFile } from "./schema.js";

type Plan = Pick<PlanFile, "ipv6"> & {
  readonly phases: readonly { readonly steps: readonly { readonly host: string }[] }[];
};

/** A command that sets or removes one of a host's listed settings. */
interface Command {
  readonly words: CommandWords;
  readonly setting: StoredSetting;
}

/** The IPv6 commands that end a host's step in a phase (0-based), and its rollback. */
interface ReleasedStep {
  readonly host: HostId;
  readonly index: number;
  readonly forward: readonly Command[];
  readonly revert: readonly Command[];
}

/** Earlier versions kept IPv6 out of a plan's networks, operations and proof. These are the commands that they listed instead. */
export function listReleasedSteps(plan: Plan): readonly ReleasedStep[] {
  return releasedHosts(plan).flatMap((each) => stepsOf(each, plan));
}

function releasedHosts({ ipv6 = [] }: Plan): readonly HostIpv6[] {
  return ipv6.filter(({ isSummary }) => !isSummary);
}

function stepsOf(each: HostIpv6, { phases }: Plan): readonly ReleasedStep[] {
  const known = indexCommands(each);
  const read = (lines: readonly string[]): readonly Command[] =>
    lines.flatMap((line) => known.get(line) ?? []);
  return (each.steps ?? [{ ...each, phase: lastPhaseOf(phases, each.host) + 1 }])
    .filter(
      ({ phase, commands, revert }) =>
        phase >= 1 && phase <= phases.length && commands.length + revert.length > 0,
    )
    .map(({ phase, commands, revert }) => ({
      host: hostId(each.host),
      index: phase - 1,
      forward: read(commands),
      revert: read(revert),
    }));
}

function indexCommands({ before, after }: HostIpv6): ReadonlyMap<string, Command> {
  return new Map(
    [...before, ...after].flatMap((setting) =>
      spell(setting).map((words) => [shellCommand(words), { words, setting }]),
    ),
  );
}

function spell(setting: StoredSetting): readonly CommandWords[] {
  if (setting.kind === "sysctl")
    return [
      ["sysctl", "-w", `net.ipv6.conf.${setting.link.replaceAll(".", "/")}.${setting.key}=${setting.value}`],
    ];
  const key = keyOf(setting);
  if (setting.kind === "address")
    return [
      ["ip", "-6", "addr", "add", ...key, "nodad"],
      ["ip", "-6", "addr", "del", ...key],
    ];
  const whole = [...key, "proto", setting.protocol, ...(setting.isOnlink ? ["onlink"] : [])];
  return [
    ["replace", ...whole],
    ["append", ...whole],
    ["del", ...key],
  ].map((words) => ["ip", "-6", "route", ...words]);
}

function keyOf(setting: StoredSetting): readonly string[] {
  if (setting.kind === "sysctl") return [];
  if (setting.kind === "address") return [`${setting.address}/${setting.length}`, "dev", setting.link];
  const { destination, gateway, link, metric, table } = setting;
  return [
    destination,
    ...(gateway === null ? [] : ["via", gateway]),
    "dev",
    link,
    "metric",
    String(metric),
    ...(table === null ? [] : ["table", String(table)]),
  ];
}

function run(held: readonly StoredSetting[], { words, setting }: Command): StoredSetting[] {
  const verb = words[3];
  if (verb === undefined) return [...held];
  const slotOf = (one: StoredSetting): string =>
    verb === "replace" && one.kind === "route"
      ? `${one.destination} ${one.metric} ${one.table}`
      : keyOf(one).join();
  return [...held.filter((one) => slotOf(one) !== slotOf(setting)), ...(verb === "del" ? [] : [setting])];
}

/** A network of such a plan, with the IPv6 addresses and routes that its hosts have after `done` phases. They count as not read. */
export function withReleasedIpv6(plan: Plan, network: Snapshot, done: number): Snapshot {
  const released = new Map(releasedHosts(plan).map((each) => [each.host, each]));
  if (released.size === 0) return network;
  return mapHosts(network, (host) => {
    const each = released.get(host.id);
    if (each === undefined) return host;
    const held = stepsOf(each, plan)
      .flatMap(({ index, forward }) => (index < done ? forward : []))
      .reduce(run, each.before);
    const { ipv6 = EMPTY_IPV6 } = held
      .toSorted((a, b) => Number(a.kind === "route") - Number(b.kind === "route"))
      .flatMap(operationsOf)
      .reduce((now, step) => tryOperation(now, inFamily(step, IPV6)), startIpv6(host));
    return { ...host, ipv6: { ...ipv6, unmodelled: [IPV6_NOT_READ] } };
  });
}

function operationsOf(setting: StoredSetting): readonly Operation[] {
  if (setting.kind === "sysctl") return [];
  if (setting.kind === "address") {
    const [{ link, length }, ip] = [setting, parseIp(setting.address)];
    return ip === null ? [] : [{ kind: "address-add", address: operation.address({ link, ip, length }) }];
  }
  const { kind: _, ...given } = setting;
  const destination = parseIpPrefix(given.destination.replace("default", "::/0"));
  const path = { gateway: parseIp(given.gateway ?? ""), table: given.table ?? MAIN_TABLE };
  return destination === null
    ? []
    : [{ kind: "route-append", route: operation.route({ ...given, ...path, destination }) }];
}
