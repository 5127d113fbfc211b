import { ADDRESS_CHANGES } from "./address-changes.js";
import { type Host, isIPv6, linkOn, managedHosts, newLink } from "./case.js";
import { type ChangeKind, type Draft, linksOn, type Made, numberOf } from "./change-kind.js";
import { BRIDGE_CHANGES } from "./link-changes.js";
import { NETWORKS } from "./random-site.js";
import { FIREWALL_FILE, renderHost } from "./site-files.js";
import { BRANCH } from "./surroundings.js";

const LAN = NETWORKS.lan;
const SAFE: Made = { safety: "safe" };
const OPEN: Made = { safety: "open" };

/** The router twice, the second router, the branch's router, a server, no machine, and one that does not forward. */
const NEXT_HOPS = [1, 2, 3, 5, 12, 99, 200].map((number) => `${LAN}.${number}`);
const PREFIXES = [
  "10.0.0.0/8",
  "10.10.0.128/25",
  "10.10.1.0/24",
  "10.20.0.64/26",
  "10.30.0.192/26",
  "10.42.0.0/16",
  "10.50.128.0/17",
  "10.77.0.128/25",
  "10.80.0.0/12",
  "172.16.0.0/12",
];

/** Every packet keeps its path, or takes another address of the same router. */
export const HARMLESS_EDITS: Readonly<Record<string, ChangeKind>> = {
  "edit-comment": (draft) =>
    rewrite(draft, /^(?:auto |\[|network:).*/gm, (line) => `# reviewed\n${line}`) && SAFE,
  "edit-same-router": (draft) =>
    rewrite({ ...draft, hosts: [draft.host] }, /\b10\.10\.0\.1(?=\s)/g, () => `${LAN}.2`) && SAFE,
  "edit-wider-over-nothing": (draft) => rewrite(draft, /(?<=10\.30\.0\.\d+)\/24/g, () => "/23") && SAFE,
  "edit-more-vlans": (draft) => rewrite(draft, /\b2-100\b/g, () => "2-200") && SAFE,
  "edit-route-as-default": ({ some, random }) => {
    const to = random.pick(["10.80.0.0/16", "10.91.0.0/16", "172.20.0.0/24"]);
    for (const link of linksOn(some, "lan")) link.routes.push({ to, via: `${LAN}.1` });
    return SAFE;
  },
  "edit-split-route": ({ lan }) => {
    lan.routes = lan.routes.flatMap((route) =>
      route.to === BRANCH.to ? ["10.50.0.0/17", "10.50.128.0/17"].map((to) => ({ ...route, to })) : route,
    );
    return SAFE;
  },
  "edit-metric": ({ lan, random }) => {
    for (const route of lan.routes.filter(({ to }) => to !== "default"))
      route.metric = random.between(1, 200);
    return SAFE;
  },
  "edit-remove-needless-route": ({ lan }) => {
    lan.routes = lan.routes.filter(({ to, via }) => to === "default" || via !== `${LAN}.1`);
    return SAFE;
  },
  "edit-last-address": ({ lan, random }) => {
    lan.addresses.push(`${random.pick([LAN, "10.60.0"])}.${numberOf(lan) + 80}/24`);
    return SAFE;
  },
  "edit-rule-as-default": ({ lan, random }) => {
    lan.routes.push({ to: "0.0.0.0/0", via: `${LAN}.1`, table: 100 });
    const to = random.pick(["10.80.0.0/16", "10.92.0.0/16"]);
    lan.rules = [...(lan.rules ?? []), { to, table: 100, priority: 1000 }];
    return SAFE;
  },
  "edit-add-bridge-port": ({ host, lan }) => {
    if (lan.kind !== "bridge") return null;
    host.links.unshift(newLink("eth2"));
    lan.lower.push("eth2");
    return SAFE;
  },
};

/** Edits that may do harm; the kernel decides. Those of several lines are written through the site, because each format has its own. */
export const RISKY_EDITS: Readonly<Record<string, ChangeKind>> = {
  "edit-wider-prefix": (draft) =>
    rewrite(draft, /(?<=10\.\d+\.0\.[1-9]\d*)\/24/g, () => `/${draft.random.pick([8, 9, 12, 16, 22, 23])}`),
  "edit-narrower-prefix": (draft) =>
    rewrite(draft, /(?<=10\.\d+\.0\.[1-9]\d*)\/24/g, () => `/${draft.random.between(25, 27)}`),
  "edit-next-hop": (draft) =>
    rewrite(draft, /(?<=(?:via:? |gateway |Gateway=))10\.10\.0\.\d+/g, () => draft.random.pick(NEXT_HOPS)),
  "edit-narrower-route": (draft) =>
    rewrite(draft, /\.0\.0\/16/g, () => `.0.0/${draft.random.between(17, 26)}`),
  "edit-mistyped-network": (draft) =>
    rewrite(draft, /(?<=\b10\.)\d+(?=\.\d+\.\d+\/)/g, (byte) => `${Number(byte) + 1}`),
  "edit-remove-line": (draft) =>
    rewrite(
      draft,
      /^(?: +(?:up|gateway|mtu:?|vxlan-remoteip|bridge-v\S+) | +- \d|(?:Address|Gateway|Destination|Table|To|VLAN)=).*\n/gm,
      () => "",
    ),
  "edit-swap-addresses": (draft) =>
    rewrite(
      draft,
      /(10\.10\.0\.\d+\/24)(.*?)(10\.10\.0\.\d+\/24)/gs,
      (_, first, between, second) => `${second}${between}${first}`,
    ),
  "edit-vlans": (draft) => rewrite(draft, /\b2-100\b/g, () => draft.random.pick(["2-29", "2-50", "31-100"])),
  "edit-vlan-filtering": (draft) => rewrite(draft, /(?<=vlan-aware |VLANFiltering=)yes/g, () => "no"),
  "edit-tunnel-peer": (draft) =>
    rewrite(draft, /(?<=vxlan-remoteip )\S+/g, () => draft.random.pick(NEXT_HOPS)),
  "edit-tunnel-id": (draft) => rewrite(draft, /(?<=vxlan-id )\d+/g, () => "10011"),
  "edit-firewall-line": (draft) =>
    editFirewall(draft, (line) =>
      draft.random.pick(["", line.replace("accept", "drop"), `    ip saddr ${LAN}.20 ${line.trimStart()}`]),
    ),
  "edit-firewall-typo": (draft) => editFirewall(draft, (line) => line.replace("accept", "acept")),
  "edit-add-route": ({ lan, random }) => {
    lan.routes.push({ to: random.pick(PREFIXES), via: random.pick(NEXT_HOPS) });
    return OPEN;
  },
  "edit-remove-route": ({ site, random }) => {
    const links = managedHosts(site).flatMap((host) => host.links);
    const gone = random.pick(links.flatMap(({ routes }) => routes).filter(({ to }) => to !== "default"));
    for (const link of links) link.routes = link.routes.filter((route) => route !== gone);
    return OPEN;
  },
  "edit-source-rule": ({ lan, random }) => {
    const own = random.pick(lan.addresses.filter((each) => !isIPv6(each))).replace("/24", "/32");
    const from = random.pick([own, own, own, `${LAN}.0/24`, "10.42.0.0/16", "10.77.0.0/24"]);
    lan.routes.push({ to: "0.0.0.0/0", via: `${LAN}.1`, table: 100 });
    lan.rules = [
      ...(lan.rules ?? []),
      { to: `${LAN}.0/24`, table: 254, priority: 900 },
      { from, table: 100, priority: 1000 },
    ];
    return OPEN;
  },
  "edit-destination-rule": ({ lan, random }) => {
    lan.routes.push({ to: "0.0.0.0/0", via: random.pick(NEXT_HOPS), table: 100 });
    const rule = { to: random.pick(PREFIXES), table: 100, priority: random.pick([100, 1000]) };
    lan.rules = [...(lan.rules ?? []), rule];
    return OPEN;
  },
  "edit-remove-rule": ({ some }) => {
    for (const link of linksOn(some, "lan")) delete link.rules;
    return OPEN;
  },
  "edit-first-address": ({ host, lan, random }) => {
    const link = random.pick([lan, linkOn(host, "storage") ?? lan]);
    link.addresses.unshift((link.addresses[0] ?? "").replace(/\d+(?=\/)/, `${numberOf(link) + 30}`));
    return OPEN;
  },
  "edit-take-virtual-address": ({ site, random }) => {
    if (site.cluster?.vip === undefined) return null;
    random.pick(linksOn(managedHosts(site), "lan")).addresses.push(`${site.cluster.vip}/24`);
    return OPEN;
  },
  "edit-remove-bridge-port": ({ servers, random }) => {
    const bridge = linksOn(servers, "lan").find(({ lower }) => lower.includes("eth6"));
    if (bridge === undefined) return null;
    const gone = random.pick(["eth6", "eth6", ...bridge.lower]);
    bridge.lower = bridge.lower.filter((name) => name !== gone);
    return OPEN;
  },
  "edit-into-bridge": borrowed(BRIDGE_CHANGES["into-bridge"]),
  "edit-storage-into-bridge": borrowed(BRIDGE_CHANGES["storage-into-bridge"]),
  "edit-renumber-host": borrowed(ADDRESS_CHANGES["renumber-host"]),
  "edit-renumber-storage": borrowed(ADDRESS_CHANGES["renumber-storage"]),
  "edit-remove-address": borrowed(ADDRESS_CHANGES["remove-second-address"]),
};

/** Replaces one random match in the network files of these hosts, or in their firewalls. Returns null if there is none. */
function rewrite(
  {
    site,
    random,
    hosts = managedHosts(site),
    isFirewall = false,
  }: Draft & { hosts?: readonly Host[]; isFirewall?: boolean },
  pattern: RegExp,
  replace: (found: string, ...groups: string[]) => string,
): Made | null {
  const matches = hosts.flatMap((host) =>
    Object.entries(renderHost(host))
      .filter(([file]) => (file === FIREWALL_FILE) === isFirewall)
      .flatMap(([file, text]) => [...text.matchAll(pattern)].map((match) => ({ host, file, text, match }))),
  );
  if (matches.length === 0) return null;
  const { host, file, text, match } = random.pick(matches);
  const [found, ...groups] = match;
  const replacement = replace(found, ...groups);
  if (replacement === found) return null;
  // With as much of the text before it as it takes to find the place again.
  let start = text.slice(0, match.index).lastIndexOf("\n") + 1;
  while (text.indexOf(text.slice(start, match.index) + found) < start) start--;
  const lead = text.slice(start, match.index);
  host.edits = [...(host.edits ?? []), { file, old: lead + found, new: lead + replacement }];
  return OPEN;
}

/** Mostly beside a harmless route on the same host, which must not carry it through. */
function editFirewall(draft: Draft, replace: (line: string) => string): Made | null {
  if (draft.random.chance(0.8)) draft.lan.routes.push({ to: "10.93.0.0/16", via: `${LAN}.1` });
  return rewrite({ ...draft, hosts: [draft.host], isFirewall: true }, /^.* dport .* accept\n/gm, replace);
}

/** A change of another table as edited files, and without its invariants. Firewalls and outsiders can make it harmful. */
function borrowed(make: ChangeKind | undefined): ChangeKind {
  return (draft) => (make?.(draft) ? OPEN : null);
}
