import type { Activation } from "#model/index.js";
import { fail, hasNoNewWarnings, inTurn, needs, saveWarnings } from "./shell-lines.js";

/** /etc/config/network. */
export const UCI_NETWORK: Activation = {
  tool: "uci",
  variant: "uci-network",
  save: committed("network"),
  activate: inTurn(parses("network"), "ubus call network reload"),
  undo: "ubus call network reload",
};

const DNSMASQ_RUNS = "/etc/init.d/dnsmasq running";
const RELOAD_DHCP = "/etc/init.d/dnsmasq restart && if pidof odhcpd; then /etc/init.d/odhcpd reload; fi";

/** /etc/config/dhcp. procd starts dnsmasq in the background, so only its absence shows that it has refused an option. */
export const UCI_DHCP: Activation = {
  tool: "uci",
  variant: "uci-dhcp",
  save: `${DNSMASQ_RUNS} || ${fail("dnsmasq is not running")}; ${committed("dhcp")}`,
  activate: `${inTurn(parses("dhcp"), RELOAD_DHCP, "sleep 3", DNSMASQ_RUNS)} || ${fail("dnsmasq did not take the new files")}`,
  undo: RELOAD_DHCP,
};

/** fw4 skips a section that it does not understand, with a warning, and exits 0. The numbers of sections may shift. */
const FW4_WARNINGS = "fw4 check 2>&1 | grep -E 'invalid|unknown|must' | sed 's/\\[[0-9]*]//'";

/** /etc/config/firewall and the files that fw4 includes. */
export const FW4: Activation = {
  tool: "fw4",
  save: `${needs("fw4")} || exit; ${saveWarnings(FW4_WARNINGS)}; ${committed("firewall")}`,
  activate: inTurn(parses("firewall"), "fw4 check", hasNoNewWarnings(FW4_WARNINGS), "fw4 reload"),
  undo: "fw4 reload",
};

/** A reload would also activate the changes that wait in /tmp/.uci. */
function committed(config: string): string {
  return `! uci changes ${config} | grep -q . || ${fail(`${config} has uncommitted uci changes`)}`;
}

function parses(config: string): string {
  return `if ! uci show ${config} >/dev/null; then ${fail(`/etc/config/${config} does not parse`)}; fi`;
}
