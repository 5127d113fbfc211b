import { spawnSync } from "node:child_process";
import { describe, expect, it } from "vitest";
import type { Host } from "#model/index.js";
import { findTunnelSources, modesOf } from "#model/nodes/index.js";
import { buildSnapshot } from "../builders/fleet-builder.js";
import { canBuildNamespaces } from "./laboratory.js";

/** `a` has moved to 10.5.0.0/24 and `b` has not. Both hold both addresses. */
const NODES = `
mount -t tmpfs none /run
ip netns add a; ip netns add b
ip -n a link add eth0 type veth peer eth0 netns b
for each in a:1 b:2; do
  for network in 10.0.0 10.5.0; do ip -n \${each%:*} addr add $network.\${each#*:}/24 dev eth0; done
  ip -n \${each%:*} link set eth0 up
done
# tunnel NODE POD PEER OPTIONS...: with Felix's filter, which accepts only the peer's one address
tunnel() {
  node=$1 pod=$2 peer=$3; shift 3
  ip -n $node link add name pods type vxlan id 1 dstport 4789 remote $peer nolearning "$@"
  ip -n $node addr add $pod/24 dev pods; ip -n $node link set pods up
  ip netns exec $node ipset create hosts hash:net; ip netns exec $node ipset add hosts $peer
  ip netns exec $node iptables -A INPUT -p udp --dport 4789 -m set ! --match-set hosts src -j DROP
}
try() { if "$@" >/dev/null 2>&1; then echo works; else echo fails; fi; }
pods() { ip -n a neigh flush dev pods; try ip netns exec a ping -c 1 -W 1 "$@" 10.244.0.2; }
`;

const BOUND =
  "tunnel a 10.244.0.1 10.0.0.2 local 10.5.0.1 dev eth0; tunnel b 10.244.0.2 10.5.0.1 local 10.0.0.2 dev eth0";

function inNamespaces(script: string): readonly string[] {
  const { stdout, stderr } = spawnSync("unshare", ["-nm", "sh", "-ec", NODES + script], { encoding: "utf8" });
  expect(stderr).toBe("");
  return stdout.trim().split("\n");
}

const setup = (mode: string) => ({ name: "Calico", origin: "", modes: [mode] });

function sourcesFor(mode: string): readonly string[] {
  const at = (address: string): Host => {
    const [host] = buildSnapshot({ a: { links: { eth0: { addresses: [`${address}/24`] } } } }).hosts.values();
    if (host === undefined) throw new Error("no host");
    return { ...host, podNetwork: setup(mode) };
  };
  return findTunnelSources([1, 2].map((n) => [at(`10.0.0.${n}`), at(`10.5.0.${n}`)]));
}

// Network namespaces need root.
describe.runIf(canBuildNamespaces())("In the middle of a renumbering", () => {
  // Many kernels lack IPIP. Like `tunl0`, a VXLAN interface without a local address lets the route choose its source.
  it("a tunnel without a source passes Felix's filter only with the networks that the run admits", () => {
    const admit = `for node in a b; do for each in ${sourcesFor("IPIP").join(" ")}; do ip netns exec $node ipset add hosts $each; done; done`;
    const script = `tunnel a 10.244.0.1 10.0.0.2; tunnel b 10.244.0.2 10.5.0.1; pods; ${admit}; pods`;
    expect(inNamespaces(script)).toEqual(["fails", "works"]);
  });

  it("Calico's VXLAN, which has a source, needs none", () => {
    expect([inNamespaces(`${BOUND}; pods`), sourcesFor("VXLAN")]).toEqual([["works"], []]);
  });

  it("the largest packet of a pod is the MTU less the record's overhead", () => {
    const payload = 1500 - (modesOf(setup("VXLAN"))[0]?.overhead ?? 0) - 28;
    const script = `${BOUND}; pods -M do -s ${payload}; pods -M do -s ${payload + 1}`;
    expect(inNamespaces(script)).toEqual(["works", "fails"]);
  });

  it("a direct route to pods can be set only while the node is a neighbour", () => {
    const route = "try ip -n a route replace 10.244.2.0/24 via 10.0.0.2";
    const leave = "ip -n a addr del 10.0.0.1/24 dev eth0; ip -n a route add default via 10.5.0.2";
    expect(inNamespaces(`${route}; ${leave}; ${route}`)).toEqual(["works", "fails"]);
  });
});
