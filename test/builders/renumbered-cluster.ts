import type { Files } from "./plan-files.js";

/** A k3s cluster `c` behind a router that is in both networks. */
export interface RenumberedCluster {
  readonly servers: number;
  readonly agents: number;
  readonly backend: "vxlan" | "host-gw" | "none";
  /** Missing: k3s. */
  readonly distribution?: "rke2" | "kubeadm";
  /** The address of a node, by its number from 1; missing: the same number in 10.1.0.0/24. Before, it is in 10.0.0.0/24. */
  readonly after?: (node: number) => string;
}

/** The files of such a cluster before and after; its nodes are `s1`, `s2`, ... and `a1`, `a2`, ... */
export function renumberedCluster({
  servers,
  agents,
  backend,
  distribution,
  after,
}: RenumberedCluster): Files {
  const named = (letter: string, length: number) =>
    Array.from({ length }, (_, index) => `${letter}${index + 1}`);
  const hosts = [...named("s", servers), ...named("a", agents)];
  const fleet = `version: 1
name: home
hosts:
${hosts.map((host) => `  ${host}: { role: node, os: debian, configuration: [{ networkd: ${host}.network }, { k3s: ${host}.yaml }] }`).join("\n")}
  gw: { role: router, device: { links: { lan: [10.0.0.254/24, 10.1.0.254/24] } } }
segments: { lan: { ports: [${hosts.map((host) => `{ host: ${host}, link: eth0 }`).join(", ")}, { host: gw, link: lan }] } }
clusters: { c: { distribution: ${distribution ?? "k3s"}, servers: [${named("s", servers)}], agents: [${named("a", agents)}], backend: ${backend} } }
`;
  const side = (tree: string, addressOf: (node: number) => string): Files =>
    Object.fromEntries(
      hosts.flatMap((host, index) => {
        const address = addressOf(index + 1);
        const network = `[Network]\nAddress=${address}/24\nGateway=${address.replace(/\d+$/, "254")}\n`;
        return [
          [`${tree}/${host}.network`, `[Match]\nName=eth0\n${network}`],
          [
            `${tree}/${host}.yaml`,
            `node-ip: ${address}\n${index < servers && distribution === undefined ? `flannel-backend: ${backend}\n` : ""}`,
          ],
        ];
      }),
    );
  return {
    "pointsman.yaml": fleet,
    ...side("before", (node) => `10.0.0.${node}`),
    ...side("after", after ?? ((node) => `10.1.0.${node}`)),
  };
}
