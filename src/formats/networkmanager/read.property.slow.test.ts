import { describeReader } from "../../../test/contract/reader-contract.js";
import { readNetworkManager } from "./index.js";

const IPV4 = `[ipv4]
method=manual
address1=10.10.0.2/16,10.10.0.1
route1=10.0.0.0/8,10.0.0.1,5
route1_options=onlink=true,table=7
routing-rule1=priority 5 not from 10.0.0.0/8 fwmark 0x1/0xff table 7
`;

const HEAD = "[connection]\ntype=ethernet\ninterface-name=eth0\n";

describeReader({
  name: "NetworkManager",
  read: readNetworkManager,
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
        HEAD + IPV4 + Array.from({ length: 2000 }, (_, n) => `route${n}=11.0.0.0/8,12.0.0.1,${n}\n`).join(""),
    ],
  ],
});
