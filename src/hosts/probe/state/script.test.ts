import { execFileSync } from "node:child_process";
import { expect, it } from "vitest";
import { parseHost } from "./parse-host.js";
import { readCollectScript } from "./script.js";

/** Shell functions that replace a host's tools and mimic their output. */
const STAND_INS = `
ip() { printf '%s\\n' '2: eth0: <UP> mtu 1500 xdpgeneric qdisc mq' '3: wg0: <UP> mtu 1420 link/none wireguard addrgenmode none'; }
wg() { printf 'wg0\\tSECRET=\\tOWN=\\t51820\\toff\\nwg0\\tPEER=\\tSECRET=\\t10.0.0.2:51820\\t10.8.0.0/24\\t17\\t92\\t180\\t25\\nwg0 BARE= (none) (none) (none) 0 0 0 off\\n'; }
tc() { case $* in qdisc*) printf 'qdisc clsact ffff: dev %s parent ffff:fff1\\n' eth1 eth2 eth4 ;; *eth4*ingress) printf 'filter protocol all pref 1 bpf chain 0 %s\\n' '' 'handle 0x1 cil_from_netdev-eth4 direct-action not_in_hw id 7' ;; *eth1*) echo 'filter protocol all pref 1 bpf chain 0' ;; esac; }
bpftool() { echo 'eth3(5) tcx/ingress cil_from_netdev prog_id 9'; }
`;

it("The collecting script gives the peers of WireGuard without a secret key, and the links that have a program", () => {
  const printed = execFileSync("sh", {
    input: STAND_INS + readCollectScript(),
    encoding: "utf8",
    maxBuffer: 2 ** 28,
  });
  const { files } = parseHost(printed);
  expect(printed).not.toContain("SECRET");
  expect(files.get("wireguard.txt")).toBe(
    "wg0 (hidden) OWN= 51820 off\nwg0 PEER= (hidden) 10.0.0.2:51820 10.8.0.0/24 0 0 0 25\nwg0 BARE= (none) (none) (none) 0 0 0 off\n",
  );
  expect(files.get("bpf.txt")).toBe(
    "eth0 xdp\neth1 tc\neth4 tc cil_from_netdev-eth4\neth3 tcx cil_from_netdev\n",
  );
});

it.each([
  ["prints JSON is read", `echo '{"nftables": []}'`, '{"nftables": []}\n'],
  [
    "was built without JSON is not",
    `case $1 in -V) echo 'json: no' ;; *) echo 'table ip a {' ;; esac`,
    undefined,
  ],
])("A host whose nft %s", (_, nft, text) => {
  const tools = `nft() { ${nft}; }\ngrep() { case $* in *kallsyms*) ;; *) command grep "$@" ;; esac; }\n`;
  const input = STAND_INS + tools + readCollectScript();
  expect(parseHost(execFileSync("sh", { input, encoding: "utf8" })).files.get("nft.json")).toBe(text);
});

it.each([
  ["has no nf_tables holds no rules", "netif_receive_skb", true],
  ["has nf_tables is not read", "nft_do_chain netif_receive_skb", false],
  ["hides its symbols is not read", "", false],
])("A host without tools whose kernel %s", (_, symbols, isRead) => {
  const tools = `command() { return 1; }\ngrep() { case $* in *kallsyms*) printf '%s\\n' ${symbols} ;; *) return 1 ;; esac; }\n`;
  const { files } = parseHost(
    execFileSync("sh", { input: STAND_INS + tools + readCollectScript(), encoding: "utf8" }),
  );
  expect(["nft.json", "iptables-nft.txt"].map((name) => files.get(name)?.trim() === "")).toEqual([
    isRead,
    isRead,
  ]);
});
