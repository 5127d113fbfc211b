import {
  type ChainWriter,
  combine,
  ESTABLISHED,
  openChain,
  readRuleScript,
  ruleWord,
} from "#formats/netfilter/index.js";
import type { Source } from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { child, items, type NixFact, readBoolean, readText } from "./fact.js";
import { type RuleReading, scriptOf, wordOf } from "./firewall-facts.js";

/** The table of the firewall's nftables backend: its chains apply in addition to those of iptables. */
export const NFT_TABLE = "nixos_fw";

const CHAINS = {
  PREROUTING: "nixos-nat-pre",
  POSTROUTING: "nixos-nat-post",
  OUTPUT: "nixos-nat-out",
} as const;

const OPTIONS = {
  IPv4: { internal: "internalIPs", external: "externalIP" },
  IPv6: { internal: "internalIPv6s", external: "externalIPv6" },
} as const;

interface Nat {
  readonly options: NixFact;
  readonly family: Family;
  readonly isNftables: boolean;
  readonly add: (hook: keyof typeof CHAINS, source: Source, ...rules: readonly string[]) => void;
  readonly inside: readonly { readonly test: string; readonly source: Source }[];
}

/** `networking.nat`; nixos/modules/services/networking/nat-{iptables,nftables}.nix. */
export function convertNat(reading: RuleReading): void {
  const { draft, root, isNftables, family } = reading;
  const options = child(root, "networking", "nat");
  const enable = child(options, "enable");
  if (options === null || enable === null || readBoolean(enable) !== true) return;
  const { source } = enable;
  for (const name of Object.values(CHAINS)) openChain(draft, "nat", name, source);
  const listed = (name: string, option: string): Nat["inside"] =>
    items(child(options, name)).map((item) => ({ test: `${option} ${wordOf(item)}`, source: item.source }));
  const nat: Nat = {
    options,
    family,
    isNftables,
    add: (hook, at, ...rules) => openChain(draft, "nat", CHAINS[hook], at).add(at, ...rules),
    inside: [...listed("internalInterfaces", "-i"), ...listed(OPTIONS[family.name].internal, "-s")],
  };
  const forward = isNftables
    ? openChain(draft, NFT_TABLE, "forward-allow", source)
    : openChain(draft, "filter", "nixos-filter-forward", source);
  const translates = family === IPV4 || readBoolean(child(options, "enableIPv6")) === true;
  // The nftables firewall forwards from the inside in both families, with or without translation.
  for (const { test, source: at } of translates || isNftables ? nat.inside : [])
    forward.add(at, ...combine(test, testOf(options, "externalInterface", "-o"), "-j ACCEPT"));
  if (translates) addTranslations(nat, forward, source);
  finish(reading, nat, source);
}

function addTranslations(nat: Nat, forward: ChainWriter, source: Source): void {
  const { options, family, isNftables } = nat;
  const out = testOf(options, "externalInterface", "-o");
  const hide = testOf(options, OPTIONS[family.name].external, "-j SNAT --to-source") || "-j MASQUERADE";
  for (const { test, source: at } of nat.inside) {
    const isMarked = test.startsWith("-i") && !isNftables;
    if (isMarked) nat.add("PREROUTING", at, `${test} -j MARK --set-mark 1`);
    nat.add("POSTROUTING", at, ...combine(isMarked ? "-m mark --mark 1" : test, out, hide));
  }
  forward.add(source, `${ESTABLISHED} -j ACCEPT`);
  for (const port of items(child(options, "forwardPorts")))
    forward.add(port.source, ...forwardPort(nat, port));
}

function testOf(options: NixFact, name: string, option: string): string {
  const fact = child(options, name);
  return fact === null ? "" : `${option} ${wordOf(fact)}`;
}

/** Returns the rules that allow the forwarded traffic. The nftables firewall needs none: it accepts all DNAT. */
function forwardPort({ options, add, inside, family, isNftables }: Nat, port: NixFact): readonly string[] {
  const destination = child(port, "destination");
  const text = readText(destination) ?? "";
  if (destination === null || text.split(":").length > 2 === (family === IPV4)) return [];
  const [address = "", inner] = family === IPV4 ? text.split(":") : text.slice(1).split("]:");
  const protocol = testOf(port, "proto", "-p") || "-p tcp";
  const asked = `${protocol} --dport ${wordOf(child(port, "sourcePort"))}`;
  const from = testOf(options, "externalInterface", "-i");
  const translate = `${asked} -j DNAT --to-destination ${wordOf(destination)}`;
  add(
    "PREROUTING",
    destination.source,
    ...combine(from, testOf(options, OPTIONS[family.name].external, "-d"), translate),
  );
  const tests = isNftables ? [""] : inside.map(({ test }) => test);
  const arrived = `-d ${ruleWord(address)} ${protocol} --dport ${ruleWord(inner?.replace("-", ":") ?? "")}`;
  const loops = items(child(port, "loopbackIPs"));
  for (const loop of loops) {
    add("OUTPUT", loop.source, `-d ${wordOf(loop)} ${translate}`);
    add("PREROUTING", loop.source, ...combine(tests, `-d ${wordOf(loop)} ${translate}`));
    if (!isNftables)
      add("POSTROUTING", loop.source, ...combine(tests, arrived, `-j SNAT --to-source ${wordOf(loop)}`));
  }
  if (!isNftables)
    return combine([`${from} ${asked}`, ...(loops.length > 0 ? combine(tests, arrived) : [])], "-j ACCEPT");
  add(
    "POSTROUTING",
    destination.source,
    `${testOf(options, "externalInterface", "! -i")} ${arrived} -j MASQUERADE`,
  );
  return [];
}

function finish(reading: RuleReading, { options, add }: Nat, source: Source): void {
  const { draft, isNftables } = reading;
  const [dmz, extra] = [child(options, "dmzHost"), child(options, "extraCommands")];
  if (dmz !== null && reading.family === IPV4)
    add(
      "PREROUTING",
      dmz.source,
      `${testOf(options, "externalInterface", "-i")} -j DNAT --to-destination ${wordOf(dmz)}`,
    );
  if (extra !== null) readRuleScript(draft, scriptOf(reading, extra));
  for (const [hook, name] of Object.entries(CHAINS))
    openChain(draft, "nat", hook, source).add(source, `-j ${name}`);
  if (!isNftables) openChain(draft, "filter", "FORWARD", source).add(source, "-j nixos-filter-forward");
}
