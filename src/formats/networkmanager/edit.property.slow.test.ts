import { describeEditor } from "../../../test/contract/editor-contract.js";
import { editNetworkManager } from "./edit.js";
import { readNetworkManager } from "./index.js";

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

describeEditor({
  name: "NetworkManager",
  read: readNetworkManager,
  edit: editNetworkManager,
  leastMade: 60,
  samples: [
    { name: "a folder", path: "c", files: FILES },
    { name: "one file", path: "eth0.nmconnection", files: { "eth0.nmconnection": ETH0 } },
  ],
});
