import type { FormatSamples } from "../format-contract.js";

const SAMPLE = `dhcp-range=set:lan,10.0.0.100,10.0.0.199,12h
dhcp-host=52:54:00:00:00:01,10.0.0.11,n1,set:node
dhcp-option=tag:node,121,10.8.0.0/16,10.0.0.1
server=10.0.0.53
`;

export const DNSMASQ: FormatSamples = {
  reader: {
    paths: ["dnsmasq.conf"],
    samples: [SAMPLE],
    tokens: [
      "dhcp-option=",
      "dhcp-host=",
      "conf-file=",
      "tag-if=",
      "3",
      "121",
      "tag:",
      "10.0.0.1",
      ",",
      '"',
      "#",
      "\n",
      "*",
    ],
  },
};
