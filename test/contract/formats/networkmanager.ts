import type { FormatSamples } from "../format-contract.js";

const IPV4 = `[ipv4]
method=manual
address1=10.10.0.2/16,10.10.0.1
route1=10.0.0.0/8,10.0.0.1,5
route1_options=onlink=true,table=7
routing-rule1=priority 5 not from 10.0.0.0/8 fwmark 0x1/0xff table 7
`;

const HEAD = "[connection]\ntype=ethernet\ninterface-name=eth0\n";

const ETH0 = `# the node
[connection]
id=eth0
type=ethernet
interface-name=eth0

[ipv4]
address1=10.10.0.2/16,10.10.0.1
# storage
address2 = 10.20.0.2/24
method=manual
route1=172.16.0.0/12,10.10.0.9,5
route1_options=onlink=true
route2=192.168.0.0/16,10.20.0.1

[ethernet]
mtu=9000
`;

const FILES = {
  "c/eth0.nmconnection": ETH0,
  "c/v5": "[connection]\ntype=vlan\n[vlan]\nid=5\nparent=eth0",
  "c/br0": "[connection]\ntype=bridge\ninterface-name=br0\n[ipv4]\nmethod=manual\naddresses=10.50.0.2;24;\n",
  "c/port": "[connection]\ntype=ethernet\ninterface-name=eth1\nmaster=br0\nslave-type=bridge\n",
};

export const NETWORKMANAGER: FormatSamples = {
  reader: {
    paths: ["a.nmconnection"],
    samples: [
      `${HEAD}[ethernet]\nmtu=9000\n[match]\ninterface-name=e*;!x\n${IPV4}`,
      `[connection]\ntype=vlan\n[vlan]\nid=5\nparent=eth0\n${IPV4}`,
      "[connection]\ninterface-name=br0\n[bridge]\nvlan-filtering=true\nvlans=2 pvid,4-9\n[ipv4]\nmethod=shared\n",
    ],
    heavy: [
      [
        "2,000 routes through gateways off the link",
        () =>
          HEAD +
          IPV4 +
          Array.from({ length: 2000 }, (_, n) => `route${n}=11.0.0.0/8,12.0.0.1,${n}\n`).join(""),
      ],
    ],
  },
  editor: {
    leastMade: 60,
    samples: [
      { name: "a folder", path: "c", files: FILES },
      { name: "one file", path: "eth0.nmconnection", files: { "eth0.nmconnection": ETH0 } },
    ],
  },
};
