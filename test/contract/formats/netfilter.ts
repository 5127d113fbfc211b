import type { FormatSamples } from "../format-contract.js";

const IPTABLES = `*filter
:INPUT DROP [0:0]
:x - [0:0]
-A INPUT -s 10.0.0.0/24 -p tcp --dport 22 -j x
-A x -j ACCEPT
COMMIT
`;

const NFT = `table inet t {
  chain c {
    type filter hook input priority 0; policy drop;
    tcp dport { 22, 6443 } accept
  }
}
`;

export const NETFILTER: FormatSamples = {
  reader: { paths: ["rules.v4"], samples: [IPTABLES, NFT], isFirewall: true },
};
