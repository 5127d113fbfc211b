import type { FormatSamples } from "../format-contract.js";

const FRR = `! the uplink
interface lo
 ip address 10.255.0.1/32
router bgp 65001
 neighbor 10.0.0.1 remote-as 65000
`;

const BIRD = `protocol static {
  route 10.8.0.0/16 via 10.0.0.1;
}
`;

export const ROUTING: FormatSamples = {
  reader: { paths: ["frr.conf"], samples: [FRR, BIRD] },
};
