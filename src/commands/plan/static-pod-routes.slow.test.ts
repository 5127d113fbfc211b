import { expect, it } from "vitest";
import { planChangeFile } from "../../../test/builders/plan-change-file.js";

const node = (name: string): string =>
  `${name}: { role: node, os: debian, configuration: [{ netplan: ${name}.yaml }], sysctls: { net.ipv4.ip_forward: 1 } }`;

const netplan = (own: number, peer: number): string => `network:
  version: 2
  ethernets:
    eth0:
      addresses: [10.0.0.${own}/24]
      routes:
        - { to: default, via: 10.0.0.254 }
        - { to: 10.244.${peer}.0/24, via: 10.0.0.${peer} }
`;

const FILES = {
  "pointsman.yaml": `version: 1
name: t
hosts:
  ${node("n1")}
  ${node("n2")}
  gw: { role: router, device: { links: { lan: [10.0.0.254/24, 10.1.0.254/24] }, forwards: true } }
segments:
  lan: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: gw, link: lan }] }
clusters:
  c: { distribution: kubeadm, servers: [n1], agents: [n2], podCidr: 10.244.0.0/16 }
`,
  "n1.yaml": netplan(1, 2),
  "n2.yaml": netplan(2, 1),
  "change.yaml": `version: 1
changes:
  - { hosts: role=node, renumber: { from: 10.0.0.0/24, to: 10.1.0.0/24 }, gateway: 10.1.0.254 }
`,
};

it("A renumbering moves each static route to a node's pods before that node's old address goes", () => {
  const planned = planChangeFile(FILES);
  if (typeof planned === "string") throw new Error(planned);
  const phaseOf = (name: string, pattern: string): number =>
    (planned.file?.phases ?? []).findIndex(({ steps }) =>
      steps.some(
        ({ host, operations }) => host === name && operations.some(({ command }) => command.match(pattern)),
      ),
    );
  for (const [own, peer] of [
    [1, 2],
    [2, 1],
  ]) {
    const moved = phaseOf(
      `n${own}`,
      `^ip route (?:add|replace|append) 10.244.${peer}.0/24 via 10.1.0.${peer} `,
    );
    expect(moved).not.toBe(-1);
    expect(moved).toBeLessThan(phaseOf(`n${peer}`, `^ip addr del 10.0.0.${peer}/`));
  }
});
