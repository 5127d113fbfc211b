import type { Activation } from "#model/index.js";
import { kubernetes } from "./services.js";
import { fail, inTurn } from "./shell-lines.js";

const RESTART = kubernetes([]);
const HAS_VXLAN = "ip link show flannel.1 >/dev/null 2>&1";

/** Comes first on each node, so that its undo comes last. flannel removes its link only if it stops cleanly. */
export const EXPECT_WIREGUARD: Activation = {
  tool: "k3s",
  variant: "expect-wireguard",
  save: `[ -d /sys/module/wireguard ] || modprobe wireguard || ${fail("the kernel has no WireGuard")}`,
  activate: ": flannel will create flannel-wg",
  undo: "ip link del flannel-wg 2>/dev/null || :",
};

/** An agent gets its backend from a server, so it restarts after the servers in both directions. */
export const AGENT_RESTART: Readonly<Record<"there" | "back", Activation>> = {
  there: { ...RESTART, undo: ": it restarts after the servers" },
  back: { ...RESTART, variant: "node-restart-on-rollback", activate: ": it restarts after the servers" },
};

/** Finds a closed port before any pod depends on it. The answer may still come by VXLAN, where `ping -I` would not see it. */
const TRY_PEERS = [
  `if hash ping; then for peer in $(awk '$2 == "via" && NR <= 20 { print $3 }' "$SAVED/routes"); do`,
  "ip route replace $peer dev flannel-wg && ping -c 1 -w 8 $peer >/dev/null; code=$?; ip route del $peer dev flannel-wg;",
  '[ $code = 0 ] || { echo "$peer does not answer through flannel-wg: check UDP 51820 and rp_filter"; exit 1; }; done; fi',
].join(" ");

/**
 * The routes through `flannel.1` are narrower than the one through `flannel-wg`, so a node sends by VXLAN until they are removed. It
 * still receives on both.
 */
export const SEND_BY_WIREGUARD: Activation = {
  tool: "flannel",
  variant: "send-by-wireguard",
  save: 'ip route show dev flannel.1 >"$SAVED/routes"',
  activate: inTurn(TRY_PEERS, "ip route flush dev flannel.1"),
  undo: `! ${HAS_VXLAN} || sed 's/.*/route replace & dev flannel.1/' "$SAVED/routes" | ip -batch -`,
};

/** Under WireGuard, flannel would create the link again only at a restart, and without the nodes that still use WireGuard. So the undo does that. */
export const REMOVE_VXLAN: Activation = {
  tool: "flannel",
  variant: "remove-vxlan",
  save: inTurn(
    'cd "$SAVED"',
    "ip -d -o link show flannel.1 | sed -nE 's/.* (mtu [0-9]+) .*ether ([^ ]+) .* (vxlan id .* dstport [0-9]+) .*/link add flannel.1 up \\1 address \\2 type \\3 nolearning/p' | grep . >link",
    `ip -4 -o addr show flannel.1 | awk '{ print "addr replace", $4, "dev flannel.1" }' >>link`,
    `ip -4 neigh show dev flannel.1 nud permanent | awk '{ print "neigh replace", $1, $2, $3, "dev flannel.1" }' >>link`,
    "bridge fdb show dev flannel.1 >entries",
  ),
  activate: "ip link del flannel.1",
  undo: `ip link del flannel.1 2>/dev/null; ip -batch "$SAVED/link" && sed 's/.*/fdb replace & dev flannel.1/' "$SAVED/entries" | bridge -batch -`,
};
