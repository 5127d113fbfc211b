import { parseIpCommand } from "#formats/commands/index.js";
import { renderOperation } from "#formats/iproute2/index.js";
import {
  applyOperation,
  type BootStep,
  type Host,
  type HostConfiguration,
  linkName,
  mapHosts,
  operation,
  ROUTE_TYPES,
  type Snapshot,
  type StackOperation,
  startIpv6,
} from "#model/index.js";
import { ip, net } from "./fleet-builder.js";

/** A snapshot in which all hosts have IPv6, and the named ones have run these lines; see `ipv6Operation`. */
export function withIpv6(snapshot: Snapshot, lines: Readonly<Record<string, readonly string[]>>): Snapshot {
  return mapHosts(snapshot, (host) => runIpv6(host, ...(lines[host.id] ?? [])));
}

/** A host after these lines. Throws if the kernel would refuse one. */
export function runIpv6(host: Host, ...lines: readonly string[]): Host {
  return lines.reduce((now, line) => {
    const next = applyOperation(now, { kind: "ipv6", operation: ipv6Operation(line) });
    if (!next.ok) throw new RangeError(`${host.id}: ${line}: ${next.error.kernelMessage}`);
    return next.value;
  }, startIpv6(host));
}

/**
 * Reads one of:
 * - `addr fd00::1/64 dev e0 [deprecated] [tentative|failed] [dynamic|temporary] [noprefixroute]`
 * - `route default [from PREFIX] [via IP] [dev LINK] [metric N] [table N] [src IP] [proto NAME] [onlink] [TYPE]`
 * - `sysctl conf.all.forwarding 1`
 */
export function ipv6Operation(line: string): StackOperation {
  const [kind, subject = "", ...words] = line.split(" ");
  const after = (word: string): string | undefined => words.find((_, place) => words[place - 1] === word);
  const oneOf = <T extends string>(...all: readonly T[]): T | undefined =>
    all.find((word) => words.includes(word));
  const [dev, via, src, from] = ["dev", "via", "src", "from"].map(after);
  if (kind === "sysctl") return { kind, key: subject, value: Number(words[0]) };
  if (kind === "addr") {
    const [own = "", length = "128"] = subject.split("/");
    const [dad, origin] = [oneOf("tentative", "failed"), oneOf("dynamic", "temporary")];
    const address = operation.address({
      ...{ link: linkName(String(dev)), ip: ip(own), length: Number(length) },
      hasNoPrefixRoute: words.includes("noprefixroute"),
      ...(dad && { dad }),
      ...(origin && { origin }),
      ...(words.includes("deprecated") && { isDeprecated: true }),
    });
    return { kind: "address-add", address };
  }
  const route = operation.route({
    destination: net(subject.replace("default", "::/0")),
    ...Object.fromEntries(["metric", "table"].filter(after).map((key) => [key, Number(after(key))])),
    ...(from && { from: net(from) }),
    ...(via && { gateway: ip(via) }),
    ...(src && { preferredSource: ip(src) }),
    ...(dev && { link: linkName(dev) }),
    type: oneOf(...ROUTE_TYPES) ?? "unicast",
    protocol: after("proto") ?? "boot",
    isOnlink: words.includes("onlink"),
  });
  return { kind: "route-append", route };
}

/** Boot steps from the arguments of `ip -6`. */
export function ipv6Steps(...lines: readonly string[]): readonly BootStep[] {
  const place = { source: { file: "a", line: 1, column: 1 }, unit: "a", onRefusal: "continue" } as const;
  return lines.flatMap((line) => {
    const read = parseIpCommand(["-6", ...line.split(" ")]);
    if (!read.ok) throw new Error(`not a command: ${line}`);
    return read.value.map((made) => ({ ...place, operation: made }));
  });
}

/** The IPv6 steps that lines of a configuration ask for, as commands. */
export function statedIpv6Commands({ steps }: HostConfiguration): readonly string[] {
  return steps.flatMap((step) =>
    step.operation.kind === "ipv6" && !step.habitOf ? renderOperation(step.operation) : [],
  );
}
