import { treeOf } from "../files.js";
import type { FormatSamples } from "../format-contract.js";

const SAMPLE = `net.ipv4.ip_forward = 1
-net/ipv4/conf/eth0.7/rp_filter=2
net.ipv6.conf.*.accept_ra = 0
; memory
vm.swappiness = 10
`;

export const SYSCTL: FormatSamples = {
  reader: {
    paths: ["etc"],
    samples: [SAMPLE],
    treeOf: (etc, text) => treeOf({ [`${etc}/sysctl.conf`]: text }),
  },
};
