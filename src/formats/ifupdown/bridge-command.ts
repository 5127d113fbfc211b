import { err, linkName, ok } from "#model/index.js";
import { vlanAdd } from "./bridge-vlans.js";
import type { CommandReading } from "./command-context.js";

/** Reads the arguments of bridge(8) that isolate a port, or add and delete VLANs. */
export function readBridge(words: readonly string[]): CommandReading {
  const line = words.join(" ");
  const [, port, value] = /^link set dev (\S+) isolated (on|off)$/.exec(line) ?? [];
  if (port !== undefined && value !== undefined)
    return ok([{ kind: "link-set", link: linkName(port), attribute: "bridge_slave.isolated", value }]);
  const [, name] = / dev (\S+)/.exec(line) ?? [];
  const [, first, last = first] = / vid (\d{1,4})(?:-(\d{1,4}))?(?: |$)/.exec(line) ?? [];
  const rest = line.replace(/ dev \S+/, "").replace(/ vid \S+/, "");
  if (name === undefined || first === undefined || !VLAN_COMMAND.test(rest))
    return err("this `bridge` command is not modelled");
  const has = (flag: string): boolean => rest.includes(` ${flag}`);
  const range = { link: linkName(name), vlan: Number(first), lastVlan: Number(last), isSelf: has("self") };
  return ok([
    has("add")
      ? vlanAdd({ ...range, isPvid: has("pvid"), isUntagged: has("untagged") })
      : { kind: "bridge-vlan-delete", ...range },
  ]);
}

const VLAN_COMMAND = /^vlan (?:add|del|delete)(?:(?: pvid| untagged| self)*|(?: pvid| untagged| master)*)$/;
