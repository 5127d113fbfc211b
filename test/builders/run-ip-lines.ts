import { parseIpCommand } from "#formats/commands/index.js";
import { applyOperation, type Host, linkName, type Operation } from "#model/index.js";
import type { HostChange } from "#plan/search/index.js";

function parse(line: string): readonly Operation[] {
  const [object, verb, , link = "", , id, flag] = line.split(" ");
  if (object === "vlan") {
    const common = { link: linkName(link), vlan: Number(id), lastVlan: Number(id), isSelf: flag === "self" };
    const isPvid = flag === "pvid";
    return [
      verb === "add"
        ? { kind: "bridge-vlan-add", ...common, isPvid, isUntagged: isPvid }
        : { kind: "bridge-vlan-delete", ...common },
    ];
  }
  const read = parseIpCommand(`ip ${line}`.split(" "));
  if (!read.ok) throw new RangeError(line);
  return read.value;
}

/** Runs the arguments of `ip` or `bridge` on the kernel model, and leaves out those that it refuses. */
export function runIpLines(host: Host, lines: readonly string[]): HostChange {
  const [stages, operations] = [[host], [] as Operation[]];
  for (const line of lines) {
    for (const operation of parse(line)) {
      const next = applyOperation(stages.at(-1) ?? host, operation);
      if (!next.ok) continue;
      stages.push(next.value);
      operations.push(operation);
    }
  }
  return { host: host.id, operations, stages };
}
