import {
  type ChainWriter,
  combine,
  ESTABLISHED,
  findUnreadIpv6,
  forBothFamilies,
  INVALID,
  isRuleScript,
  openChain,
  type RuleDraft,
  readNftRules,
  readNftTables,
  readRuleScript,
  sayOfRules,
} from "#formats/netfilter/index.js";
import type { Source } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { child, children, type NixFact, optionOf, readBoolean, readText, withoutReports } from "./fact.js";
import {
  type FirewallOptions,
  type RuleReading,
  scriptOf,
  withoutPackages,
  wordOf,
} from "./firewall-facts.js";
import { convertNat, NFT_TABLE } from "./firewall-nat.js";
import { type Allow, allowEach, allowOpenings } from "./firewall-openings.js";
import { say } from "./messages.js";
import { attributesOf } from "./value.js";

/**
 * The rules of `networking.firewall`, `.nat`, `.nftables` and `.localCommands`. The firewall is on by default in a whole system, and in a
 * part of one once a file mentions it.
 */
export function convertFirewall(options: FirewallOptions): RuleDraft {
  return forBothFamilies((family) => convertFor(family, options));
}

function convertFor(family: Family, options: FirewallOptions): RuleDraft {
  const draft: RuleDraft = { rules: [], issues: [] };
  const networking = child(options.root, "networking");
  if (networking !== null && networking.value.kind !== "attributes") return draft;
  const root = withoutReports(options.root);
  const isNftables = readBoolean(child(root, "networking", "nftables", "enable")) === true;
  const reading = { ...options, draft, family, root, isNftables };
  const firewall = findFirewall(reading);
  const backend = readText(child(firewall, "backend")) ?? (isNftables ? "nftables" : "iptables");
  if (firewall === null) convertNat(reading);
  else if (backend === "iptables") convertIptables(reading, firewall);
  else if (backend === "nftables") convertNftables(reading, firewall);
  else draft.issues.push(say.filter(firewall.source, "networking.firewall.backend"));
  convertTables(reading);
  convertLocalCommands(reading, options.root);
  for (const issue of root.reader.issues)
    draft.issues.push({ ...issue, severity: "unmodelled", concerns: "packet-filter" });
  return draft;
}

/** The options of the firewall, located where it is switched on; null if it is off. */
function findFirewall({ root, isSystem }: RuleReading): NixFact | null {
  const firewall = child(root, "networking", "firewall");
  const enable = child(firewall, "enable");
  const spoken = enable ?? children(firewall)[0]?.[1];
  if (firewall !== null && spoken !== undefined)
    return readBoolean(enable) === false ? null : { ...firewall, source: spoken.source };
  return isSystem ? { ...root, path: ["networking", "firewall"], value: attributesOf({}) } : null;
}

function allowing(chain: ChainWriter, target: string): Allow {
  return (source, ...tests) => chain.add(source, ...combine(tests, target));
}

function allowTrusted(reading: RuleReading, allow: Allow, firewall: NixFact): void {
  allowEach(reading, allow, child(firewall, "trustedInterfaces"), ["", (item) => `-i ${wordOf(item)}`]);
  allow(firewall.source, "-i lo", ESTABLISHED);
}

function refusalOf(firewall: NixFact): string {
  return readBoolean(child(firewall, "rejectPackets")) === true ? "-j REJECT" : "-j DROP";
}

/** nixos/modules/services/networking/firewall-iptables.nix; `extraCommands` may name each of these chains. */
function convertIptables(reading: RuleReading, firewall: NixFact): void {
  const { source } = firewall;
  const chain = (name: string): ChainWriter => openChain(reading.draft, "filter", name, source);
  chain("nixos-fw-accept").add(source, "-j ACCEPT");
  chain("nixos-fw-refuse").add(source, refusalOf(firewall));
  chain("nixos-fw-log-refuse").add(source, "-j nixos-fw-refuse");
  testReversePath(reading, firewall);
  const main = chain("nixos-fw");
  allowTrusted(reading, allowing(main, "-j nixos-fw-accept"), firewall);
  allowOpenings(reading, allowing(main, "-j nixos-fw-accept"), firewall);
  convertNat(reading);
  const extra = child(firewall, "extraCommands");
  if (extra !== null) readRuleScript(reading.draft, scriptOf(reading, extra));
  main.add(source, "-j nixos-fw-log-refuse");
  chain("INPUT").add(source, "-j nixos-fw");
}

/** nixos/modules/services/networking/firewall-nftables.nix. */
function convertNftables(reading: RuleReading, firewall: NixFact): void {
  const { source } = firewall;
  const chain = (name: string): ChainWriter => openChain(reading.draft, NFT_TABLE, name, source);
  testReversePath(reading, firewall);
  refuseCommands(reading, child(firewall, "extraCommands"));
  allowTrusted(reading, allowing(chain("INPUT"), "-j ACCEPT"), firewall);
  if (reading.family !== IPV4) chain("INPUT").add(source, "-p icmpv6 --icmpv6-type 129 -j ACCEPT");
  chain("INPUT").add(source, `${INVALID} -j DROP`, "-j input-allow", refusalOf(firewall));
  allowOpenings(reading, allowing(chain("input-allow"), "-j ACCEPT"), firewall);
  addExtra(reading, chain("input-allow"), child(firewall, "extraInputRules"));
  const forward = child(firewall, "filterForward");
  if (forward !== null && readBoolean(forward) === true) {
    chain("FORWARD").policy(forward.source, "DROP");
    chain("FORWARD").add(
      forward.source,
      `${INVALID} -j DROP`,
      `${ESTABLISHED} -j ACCEPT`,
      "-j forward-allow",
    );
    if (reading.family !== IPV4)
      chain("forward-allow").add(
        forward.source,
        "-p icmpv6 ! --icmpv6-type 138 ! --icmpv6-type 139 -j ACCEPT",
      );
    chain("forward-allow").add(forward.source, "-m conntrack --ctstate DNAT -j ACCEPT");
    addExtra(reading, chain("forward-allow"), child(firewall, "extraForwardRules"));
  }
  convertNat(reading);
}

function refuseCommands({ draft }: RuleReading, commands: NixFact | null): void {
  if (commands?.value.kind === "string" && commands.value.text.trim() !== "")
    draft.issues.push(
      say.refused(commands.source, `\`${optionOf(commands)}\` cannot be used with nftables.`),
    );
}

function addExtra(reading: RuleReading, chain: ChainWriter, rules: NixFact | null): void {
  if (rules !== null) readNftRules(chain, scriptOf(reading, rules));
}

function testReversePath(reading: RuleReading, firewall: NixFact): void {
  const check = child(firewall, "checkReversePath");
  const said = check?.value.kind === "string" ? readText(check) : readBoolean(check);
  const mode = check === null && isTailscaleClient(reading.root) ? "loose" : said;
  if (mode === false) return;
  const { source } = check ?? firewall;
  const chain = openChain(reading.draft, "mangle", "nixos-fw-rpfilter", source);
  const test = `-m rpfilter --validmark${mode === "loose" ? " --loose" : ""}`;
  if (reading.family === IPV4)
    chain.add(source, `${test} -j RETURN`, "-p udp --sport 67 --dport 68 -j RETURN");
  else chain.add(source, `${test}${reading.isNftables ? " --fib" : ""} -j RETURN`);
  if (reading.isNftables) addExtra(reading, chain, child(firewall, "extraReversePathFilterRules"));
  chain.add(source, "-j DROP");
  openChain(reading.draft, "mangle", "PREROUTING", source).add(source, "-j nixos-fw-rpfilter");
}

/** nixos/modules/services/networking/tailscale.nix. */
function isTailscaleClient(root: NixFact): boolean {
  const tailscale = child(withoutReports(root), "services", "tailscale");
  const features = readText(child(tailscale, "useRoutingFeatures")) ?? "";
  return readBoolean(child(tailscale, "enable")) === true && ["client", "both"].includes(features);
}

function convertTables(reading: RuleReading): void {
  const { draft, root, family } = reading;
  const nftables = child(root, "networking", "nftables");
  if (!(readBoolean(child(nftables, "enable")) ?? !reading.isSystem)) return;
  for (const [name, table] of children(child(nftables, "tables"))) {
    const content = child(table, "content");
    if (content === null || readBoolean(child(table, "enable")) === false) continue;
    const { text, sourceOf } = scriptOf(reading, content);
    readOwnTables(draft, {
      text: `table ${readText(child(table, "family")) ?? "inet"} ${name} { ${text}\n}`,
      sourceOf,
      family,
    });
  }
  const [ruleset, file] = [child(nftables, "ruleset"), child(nftables, "rulesetFile")];
  if (ruleset !== null) readOwnTables(draft, scriptOf(reading, ruleset));
  if (file !== null) readRulesetFile(reading, file);
}

/** Rules written into the modules' own tables join their chains in an order that these files do not determine. */
function readOwnTables(draft: RuleDraft, script: ReturnType<typeof scriptOf>): void {
  // nftables.nix loads the ruleset after all tables, including those of the firewall and NAT.
  if (/^[ \t]*flush ruleset[ \t]*(?:[;#]|$)/m.test(script.text)) draft.rules.length = 0;
  const shared = /table \w+ nixos-(?:fw|nat)\b/.exec(script.text)?.[0];
  if (shared === undefined) readNftTables(draft, script);
  else
    draft.issues.push(
      sayOfRules.unread(
        script.sourceOf(0),
        "a custom table (additions to NixOS's tables are not modelled)",
        shared,
      ),
    );
}

function readRulesetFile({ draft, family }: RuleReading, { value, reader, source }: NixFact): void {
  const file = value.kind === "path" ? value.text : null;
  const text = file === null ? null : reader.session.read(file);
  if (file === null || text === null)
    draft.issues.push(say.filter(source, "networking.nftables.rulesetFile"));
  else
    readOwnTables(draft, { text, family, sourceOf: (line): Source => ({ file, line: line + 1, column: 1 }) });
}

function convertLocalCommands(reading: RuleReading, whole: NixFact): void {
  const commands = child(whole, "networking", "localCommands");
  if (commands === null || readText(withoutPackages(commands)) === null) return;
  const { text, sourceOf } = scriptOf(reading, withoutPackages(commands) ?? commands);
  const lines = text.split("\n").map((line) => (isRuleScript(line) ? line : ""));
  readRuleScript(reading.draft, { text: lines.join("\n"), sourceOf, family: reading.family });
  if (reading.family !== IPV4)
    reading.draft.rules.push(...text.split("\n").flatMap((line) => findUnreadIpv6(line, commands.source)));
}
