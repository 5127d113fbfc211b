import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { withRules } from "../../../test/builders/firewall-builder.js";
import type { HostSketch } from "../../../test/builders/fleet-builder.js";
import { runHere } from "../../../test/cli/in-process.js";
import { folderOf, stanza } from "../../../test/rule-files/fleets.js";

const NODES = [1, 2, 3, 4];
const FLEET = `version: 1
name: site
hosts:
${NODES.map((n) => `  n${n}: { configuration: [{ ifupdown: n${n} }] }`).join("\n")}
segments: { lan: { ports: [${NODES.map((n) => `{ host: n${n}, link: eth0 }`).join(", ")}] } }
clusters: { c: { distribution: kubeadm, servers: [n1], agents: [n2, n3, n4] } }
`;

/** Plans a new route from `n2` to `n4` through `n3`, on nodes that have these interfaces. */
async function planDetour(links: HostSketch["links"], rulesOfN3: readonly string[] = []) {
  const node = (n: number): HostSketch => ({
    links: { eth0: { on: "lan", addresses: [`10.0.0.${n}/24`] }, ...links },
    sysctls: { ip_forward: 1 },
  });
  const state = withRules(Object.fromEntries(NODES.map((n) => [`n${n}`, node(n)])), { n3: rulesOfN3 });
  const folder = folderOf({
    "pointsman.yaml": FLEET,
    "change.yaml": "version: 1\nchanges:\n  - { hosts: n2, routes: { add: [10.0.0.4/32 via 10.0.0.3] } }\n",
    ...Object.fromEntries(NODES.map((n) => [`n${n}`, stanza("eth0", `10.0.0.${n}`)])),
    ...Object.fromEntries([...renderSnapshot(state)].map(([path, text]) => [`state/${path}`, text])),
  });
  const line = "plan --fleet pointsman.yaml --snapshot state --change change.yaml";
  const { code, stdout, stderr } = await runHere(folder, line.split(" "));
  return { code, text: (stdout + stderr).replace(/\s+/g, " ") };
}

const ANTREA = { genev_sys_6081: {}, "antrea-gw0": {} };

describe("A plan", () => {
  it.each([
    ["Antrea", ANTREA],
    ["Cilium", { tunl0: { isUp: false }, cilium_host: {} }],
    ["kube-router", { "kube-bridge": {} }],
    ["flannel", { cali0123456789a: {}, "flannel.1": {} }],
  ])("names %s as the pod network of nodes with %j", async (name, links) => {
    expect((await planDetour(links)).text).toContain(`the pod network (${name})`);
  });
});

describe("A route through a firewall", () => {
  const dropping = (protocol: string, port: number) => [`-A FORWARD -p ${protocol} --dport ${port} -j DROP`];

  it.each([
    ["udp", 6081],
    ["tcp", 10351],
    ["udp", 10351],
  ])("is refused if that drops Antrea's %s port %i", async (protocol, port) => {
    const { code, text } = await planDetour(ANTREA, dropping(protocol, port));
    expect(text).toContain(`${protocol.toUpperCase()} port ${port}`);
    expect(code).toBe(3);
  });

  it("needs no UDP port but Antrea's own, since a tunnel sends no replies", async () => {
    const open = [6081, 10351].map((port) => `-A FORWARD -p udp --dport ${port} -j ACCEPT`);
    expect(await planDetour(ANTREA, [...open, "-A FORWARD -p udp -j DROP"])).toMatchObject({ code: 0 });
  });

  it("may lose the port of a tunnel that the nodes do not have", async () => {
    expect(await planDetour({ "antrea-gw0": {} }, dropping("udp", 6081))).toMatchObject({ code: 0 });
  });
});
