import type { Issue } from "#model/index.js";
import type { K3sValue } from "./k3s-command.js";

/** These name addresses and lead no packet another way: only a plan that removes addresses or restarts the node needs their values. */
const NAMES_ONLY =
  /^(?:node-ip|node-external-ip|server|tls-san|(?:advertise|bind)-address|datastore-endpoint|.*-arg)$/;

/** What is said of flags of k3s that are not understood. */
export const say = {
  unknownValue: ({ key, source, unknownBecause }: K3sValue): Issue => ({
    code: "k3s/unknown-value",
    severity: NAMES_ONLY.test(key) ? "warning" : "unmodelled",
    source,
    message: `Expected a value for \`--${key}\`, found one that is not known from the files: ${unknownBecause}.`,
    hint: "Write the value into the configuration, or state it in the fleet file.",
  }),
  unmodelled: (setting: K3sValue): Issue =>
    issue("k3s/unmodelled-flag", setting, {
      message: `Expected a pod network that flannel sets up by itself, found \`--${setting.key}\`, which is not modelled.`,
      hint: "Verdicts on the pod network of this host stay unknown; check them on the live cluster.",
      about: [setting.key],
    }),
  unknownBackend: (setting: K3sValue): Issue =>
    issue("k3s/unknown-backend", setting, {
      message: `Expected a flannel backend of \`vxlan\`, \`host-gw\`, \`wireguard-native\` or \`none\`, found \`${setting.value}\`.`,
      hint: "Use one of these backends; any other makes the pod network unknown.",
    }),
  unreadableValue: (setting: K3sValue, part: string): Issue =>
    issue("k3s/unreadable-value", setting, {
      message: `Expected an IPv4 address or network for \`--${setting.key}\`, found \`${part}\`.`,
      hint: "Write a dotted quad, with a prefix length where a network is meant.",
    }),
} as const;

function issue(code: string, { source }: K3sValue, text: Pick<Issue, "message" | "hint" | "about">): Issue {
  return { code, severity: "unmodelled", source, ...text };
}
