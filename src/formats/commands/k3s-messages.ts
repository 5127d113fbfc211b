import type { Issue, Source } from "#model/index.js";
import type { K3sValue } from "./k3s-command.js";

/** These name addresses but do not affect routing: only a plan that removes addresses or restarts the node needs their values. */
const NAMES_ONLY =
  /^(?:node-ip|node-external-ip|server|tls-san|(?:advertise|bind)-address|datastore-endpoint|.*-arg)$/;

/** Messages about k3s flags that are not understood. */
export const say = {
  unknownValue: ({ key, source, unknownBecause }: K3sValue): Issue => ({
    code: "k3s/unknown-value",
    severity: NAMES_ONLY.test(key) ? "warning" : "unmodelled",
    source,
    message: `Cannot determine the value of \`--${key}\` from the files: ${unknownBecause}.`,
    hint: "Set the value directly in the config files, or in the fleet file.",
  }),
  unmodelled: (setting: K3sValue): Issue =>
    issue("k3s/unmodelled-flag", setting, {
      message: `The effect of \`--${setting.key}\` on the pod network is not modelled.`,
      hint: "Results for this host's pod network are unknown. Test it on the live cluster.",
      about: [setting.key],
    }),
  unknownBackend: (setting: K3sValue): Issue =>
    issue("k3s/unknown-backend", setting, {
      message: `Expected the flannel backend \`vxlan\`, \`host-gw\`, \`wireguard-native\` or \`none\`, found \`${setting.value}\`.`,
      hint: "Use one of these backends. With any other, results for the pod network are unknown.",
    }),
  badServer: (source: Source, found: string): Issue => ({
    code: "k3s/bad-server",
    severity: "warning",
    source,
    message: `Expected a URL that starts with \`https://\` for \`--server\`, found \`${found}\`.`,
    hint: "Write it like `https://10.0.0.1:6443`. Until then, the node cannot join its cluster when it starts.",
  }),
  unreadableValue: (setting: K3sValue, part: string): Issue =>
    issue("k3s/unreadable-value", setting, {
      message: `Expected an address or network for \`--${setting.key}\`, found \`${part}\`.`,
      hint: "Use an address such as `10.0.0.1`, or a network such as `10.42.0.0/16`.",
    }),
} as const;

function issue(code: string, { source }: K3sValue, text: Pick<Issue, "message" | "hint" | "about">): Issue {
  return { code, severity: "unmodelled", source, ...text };
}
