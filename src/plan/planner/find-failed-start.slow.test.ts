import { describe, expect, it } from "vitest";
import { type Files, planFiles } from "../../../test/builders/plan-files.js";

/** Nodes that are renumbered into a new network, with k3s flags on both sides. */
function renumbered(flags: string, members: string): Files {
  const hosts = ["n1", "n2", "n3"];
  const fleet = `version: 1
name: home
hosts:
${hosts.map((host) => `  ${host}: { role: node, os: debian, configuration: [{ networkd: ${host}.network }, { k3s: ${host}.yaml }] }`).join("\n")}
  gw: { role: router, device: { links: { lan: [10.0.0.254/24, 10.1.0.254/24] } } }
segments: { lan: { ports: [${hosts.map((host) => `{ host: ${host}, link: eth0 }`).join(", ")}, { host: gw, link: lan }] } }
clusters: { c: { ${members} } }
`;
  const side = (tree: string, network: string): Files =>
    Object.fromEntries(
      hosts.flatMap((host, index) => [
        [
          `${tree}/${host}.network`,
          `[Match]\nName=eth0\n[Network]\nAddress=${network}.${index + 1}/24\nGateway=${network}.254\n`,
        ],
        [`${tree}/${host}.yaml`, flags.replace("NODE", `${network}.${index + 1}`)],
      ]),
    );
  return { "pointsman.yaml": fleet, ...side("before", "10.0.0"), ...side("after", "10.1.0") };
}

describe("a plan that restarts k3s while its link has two addresses", () => {
  it.each([
    ["servers, whose etcd is told another address", "servers: [n1, n2, n3]"],
    ["agents, which lay their pod network anew", "servers: [n1], agents: [n2, n3]"],
  ])("is refused for %s, and replaced by one that stops them", (_, members) => {
    const files = renumbered("flannel-iface: eth0\n", members);
    expect(planFiles(files).outcome).toMatchObject({ kind: "proved", strategy: "rolling-stop" });
    const { outcome } = planFiles(files, "live");
    expect(outcome.kind === "refused" && outcome.why).toMatch(
      /^k3s on `n\d` would fail to restart in phase \d: `--flannel-iface` is `eth0`, which has 2 addresses \(`10\.\d\.0\.\d`, `10\.\d\.0\.\d`\), and `--node-ip` is not set\. Set `--node-ip` on that host first\.$/,
    );
  });

  it("is accepted if `--node-ip` names one of them", () => {
    const files = renumbered("flannel-iface: eth0\nnode-ip: NODE\n", "servers: [n1, n2, n3]");
    expect(planFiles(files).outcome.kind).toBe("proved");
  });
});
