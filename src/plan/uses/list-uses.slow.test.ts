import { expect, it } from "vitest";
import { planAsChange } from "../../../test/builders/two-states.js";

it.each([
  ["a Service", "10.43.0.1", "proved"],
  ["another address", "10.44.0.1", "refused"],
])(
  "If a node's connection to %s, %s, is forwarded to a server that moves, the plan is %s",
  (_, server, kind) => {
    const port = { protocol: "tcp", number: 443 };
    const connections = [{ direction: "out", client: "10.0.0.12", server, port, count: 1, hasEnded: true }];
    const state = {
      "hosts/b/traffic.json": JSON.stringify({
        connections,
        listeners: [],
        unlisted: { public: 0, overLimit: 0 },
      }),
      "hosts/b/iptables-nft.txt": `*nat
:OUTPUT ACCEPT [0:0]
:KUBE-SERVICES - [0:0]
-A OUTPUT -j KUBE-SERVICES
-A KUBE-SERVICES -d ${server}/32 -p tcp -m tcp --dport 443 -j DNAT --to-destination 10.0.0.11:6443
COMMIT
`,
    };
    const result = planAsChange({ entries: ["renumber: { a: 10.0.0.31 }"], hasCluster: true, state });
    expect(result?.outcome.kind).toBe(kind);
  },
);
