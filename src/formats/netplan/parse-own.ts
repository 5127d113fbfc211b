import { VXLAN_PORT } from "#formats/systemd/index.js";
import type { Issue } from "#model/index.js";
import { parseIPv4 } from "#model/ip/index.js";
import { labelOf } from "./check-definition.js";
import type { Definition, DeviceOwn } from "./document.js";
import { booleanOf, fieldsOf, nodeOf, numberOf, parsedOf, textOf } from "./fields.js";
import { say } from "./messages.js";

/** Reads the keys that only this kind of link has, and reports those that move packets in a way that is not modelled. */
export function parseOwn(definition: Definition, issues: Issue[]): DeviceOwn {
  const { kind, fields, source } = definition;
  reportOpenVswitch(definition, issues);
  switch (kind) {
    case "bonds":
      return { kind: "bond", mode: bondModeOf(definition) };
    case "vlans":
      return {
        kind: "vlan",
        id: numberOf(fields, "id")?.value ?? 0,
        lower: textOf(fields, "link") ?? { value: "", source },
      };
    case "vrfs":
      return { kind: "vrf", table: numberOf(fields, "table")?.value ?? 0 };
    case "tunnels":
      return parseTunnel(definition);
    case "virtual-ethernets":
      return { kind: "veth", peer: textOf(fields, "peer")?.value ?? "" };
    case "bridges":
    case "ethernets":
    case "wifis":
    case "modems":
    case "dummy-devices":
    case "nm-devices":
      return { kind: "plain" };
  }
}

function bondModeOf({ fields }: Definition): string {
  return textOf(fieldsOf(fields, "parameters"), "mode")?.value ?? "balance-rr";
}

/** Tags alone do not hand a plain link to Open vSwitch; parse.c, handle_ovs_backend. */
function reportOpenVswitch(definition: Definition, issues: Issue[]): void {
  const { kind, fields, source } = definition;
  const issueAt = (key: string, words: string): Issue =>
    say.unmodelledKey(nodeOf(fields, key)?.source ?? source, labelOf(definition), words);
  const isMaster = kind === "bridges" || kind === "bonds";
  if (fields.has("openvswitch") && (isMaster || fieldsOf(fields, "openvswitch").size === 0))
    issues.push(issueAt("openvswitch", "openvswitch"));
  const mode = bondModeOf(definition);
  if (/^balance-(?:tcp|slb)$/.test(mode)) issues.push(issueAt("parameters", `mode: ${mode}`));
}

/** A VXLAN that has a peer of its own, or that answers for its peers, is a tunnel like the others. */
function parseTunnel({ fields }: Definition): DeviceOwn {
  const mode = textOf(fields, "mode")?.value ?? "";
  const isPlain =
    !fields.has("remote") &&
    textOf(fields, "local")?.value.includes(":") !== true &&
    !["arp-proxy", "short-circuit"].some((key) => booleanOf(fields, key) === true);
  if (mode !== "vxlan" || !isPlain) {
    const [local = "any", remote = "any"] = ["local", "remote"].map((key) => textOf(fields, key)?.value);
    const hasEnds = fields.has("local") || fields.has("remote");
    return { kind: "tunnel", mode, ends: hasEnds ? ` from \`${local}\` to \`${remote}\`` : "" };
  }
  return {
    kind: "vxlan",
    id: numberOf(fields, "id")?.value ?? 0,
    local: parsedOf(fields, "local", parseIPv4)?.value ?? null,
    lower: textOf(fields, "link"),
    port: numberOf(fields, "port")?.value || VXLAN_PORT,
    isLearning: booleanOf(fields, "mac-learning") ?? true,
  };
}
