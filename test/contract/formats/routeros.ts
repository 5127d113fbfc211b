import { readFileSync } from "node:fs";
import type { FormatSamples } from "../format-contract.js";

const HOME = readFileSync("src/formats/routeros/fixtures/home.rsc", "utf8");

export const ROUTEROS: FormatSamples = {
  reader: {
    paths: ["a.rsc"],
    samples: [HOME],
    tokens: [
      "/ip route",
      "/interface vlan",
      "/interface bridge port",
      "/interface list",
      "add",
      "set",
      "name=a",
      "interface=a",
      "bridge=a",
      "include=a",
      "gateway=1.1.1.1",
      "[",
      "]",
      '"',
      "\\",
      "\n",
      "{",
      "=",
      "%",
      "\ud800",
    ],
  },
};
