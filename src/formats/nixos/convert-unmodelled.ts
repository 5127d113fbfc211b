import { familyOfCommand, isFilterCommand, parseIpCommand, whyOfCommand } from "#formats/commands/index.js";
import { isRuleScript } from "#formats/netfilter/index.js";
import { readIn } from "#formats/reading/index.js";
import { linkName } from "#model/index.js";
import { IPV4, IPV6 } from "#model/ip/index.js";
import { addStep, type BootPlan, scriptUnit } from "./boot-plan.js";
import { convertKeepalived } from "./convert-keepalived.js";
import { convertWireguard } from "./convert-wireguard.js";
import {
  child,
  children,
  type NixFact,
  oneOrMore,
  optionOf,
  readBoolean,
  readText,
  report,
  reportUnmodelled,
  withoutReports,
} from "./fact.js";
import { withoutPackages } from "./firewall-facts.js";
import { say } from "./messages.js";

/** Other network options: reported with their facts, and applied as far as the model can express them. */
export function convertUnmodelled(plan: BootPlan, root: NixFact): void {
  const networking = child(root, "networking");
  reportProfiles(networking);
  for (const daemon of ["ifstate", "ucarp"]) {
    const enable = child(networking, daemon, "enable");
    if (enable !== null && readBoolean(enable) === true)
      reportUnmodelled(enable, "its settings are not read");
  }
  convertWireguard(plan, networking);
  addLocalCommands(plan, networking);
  convertKeepalived(plan, root);
  reportTailscale(root);
  addRadvd(plan, child(withoutReports(root), "services", "radvd"));
}

/** radvd.conf(5). */
function addRadvd(plan: BootPlan, radvd: NixFact | null): void {
  const config = readBoolean(child(radvd, "enable")) ? child(radvd, "config") : null;
  if (config === null) return;
  for (const block of (readText(config) ?? "")
    .replace(/#.*/g, "")
    .split(/\binterface\s+/)
    .slice(1)) {
    if (!/AdvSendAdvert\s+on/i.test(block)) continue;
    const link = linkName(/^[^\s{]*/.exec(block)?.[0] ?? "");
    const hasNoDefault = /AdvDefaultLifetime\s+0\b/i.test(block);
    plan.ipv6Daemons.push({
      link,
      role: "advertises",
      protocol: "ra",
      ...(hasNoDefault && { hasNoDefault }),
      source: config.source,
    });
  }
}

/** A Wi-Fi profile that sets no address does not affect the wired links. A VPN starts only as a secondary; nm-settings(5). */
function reportProfiles(networking: NixFact | null): void {
  for (const [, profile] of children(child(networking, "networkmanager", "ensureProfiles", "profiles"))) {
    const connection = child(profile, "connection");
    const type = readText(child(connection, "type")) ?? "";
    if (type === "vpn" || readBoolean(child(connection, "autoconnect")) === false) continue;
    const isWifi = /^(?:wifi|802-11-wireless)$/.test(type) && child(connection, "secondaries") === null;
    if (isWifi && (readText(child(profile, "ipv4", "method")) ?? "auto") === "auto") continue;
    reportUnmodelled(profile, "NetworkManager profiles are not read");
  }
}

/** Plain `ip` commands of `networking.localCommands` are carried out, any other line is reported. */
function addLocalCommands(plan: BootPlan, networking: NixFact | null): void {
  const fact = withoutPackages(child(networking, "localCommands"));
  const text = readText(fact);
  if (fact === null || text === null) return;
  for (const line of text
    .replaceAll("\\\n", " ")
    .split("\n")
    .map((each) => each.trim())) {
    if (line === "" || line.startsWith("#") || isRuleScript(line) || NO_EFFECT.test(line)) continue;
    const isIpv6 = ONE_COMMAND.test(line) && familyOfCommand(line.split(/\s+/)) === IPV6;
    readIn(isIpv6 ? IPV6 : IPV4, fact.reader.issues, () => addCommand(plan, fact, line));
  }
}

function addCommand(plan: BootPlan, fact: NixFact, line: string): void {
  const [before = "", after] = line.split("||");
  const command = before.trim().replace(/ 2> ?\/dev\/null$/, "");
  const isPlain = /^(?:\/\S*\/)?ip\s[\w\s./:-]+$/.test(command) && /^(?:true|:)$/.test(after?.trim() ?? ":");
  const parsed = isPlain ? parseIpCommand(command.split(/\s+/)) : null;
  if (parsed?.ok !== true) {
    reportCommand(
      fact,
      line,
      parsed === null ? "only plain `ip` commands are read" : whyOfCommand(parsed.error),
    );
    return;
  }
  const unit = scriptUnit("network-local-commands.service");
  for (const step of parsed.value)
    addStep(plan, step, fact.source, after === undefined ? unit : { ...unit, onRefusal: "continue" });
}

/** One `ip` command other than `ip link`. */
const ONE_COMMAND = /^(?:\/\S*\/)?ip\s(?!\s*(?:-6\s+)?l)[\w\s./:-]+(?:\|\|\s*true)?$/;

/** Simple commands that do not affect IPv4 packets. */
const NO_EFFECT = /^(?:\/\S*\/)?(?:ethtool|echo|sleep|logger|true)(?:\s[\w\s.,/:"'=-]*)?(?:\|\|\s*true)?$/;

function reportCommand(fact: NixFact, line: string, why: string): void {
  const found = say.unmodelled(fact.source, optionOf(fact), `\`${line.slice(0, 120)}\`: ${why}`);
  report(fact, isFilterCommand(line) ? { ...found, concerns: "packet-filter" } : found);
}

/**
 * Routes that tailnet peers advertise go to table 52, whose rule precedes that of the main table; they may include one of this host's
 * own networks. `extraUpFlags` apply only with `authKeyFile`, `extraSetFlags` always; nixos/modules/services/networking/tailscale.nix.
 */
function reportTailscale(root: NixFact): void {
  const tailscale = child(root, "services", "tailscale");
  if (readBoolean(child(tailscale, "enable")) !== true) return;
  const hasKey = child(tailscale, "authKeyFile") !== null;
  const lists = [hasKey ? child(tailscale, "extraUpFlags") : null, child(tailscale, "extraSetFlags")];
  const isOtherFlag = ({ value }: NixFact): boolean =>
    value.kind === "string" && /^--(?!accept-routes)[\w-]+=/.test(value.text.slice(0, value.holes[0]?.at));
  const words = lists
    .flatMap((list) => oneOrMore(list))
    .filter((fact) => !isOtherFlag(fact))
    .map((fact) => ({ fact, text: readText(fact) }));
  const last = words.findLast(({ text }) => text === null || /^--accept-routes(?:=|$)/.test(text));
  if (last === undefined || /=(?:false|0|f)$/i.test(last.text ?? "")) return;
  reportUnmodelled(
    last.fact,
    "routes advertised by other tailnet machines override table `main`, even for the host's own LAN",
  );
}
