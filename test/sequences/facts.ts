import type { Facts } from "./state.js";

/** What was seen to move by itself, or belongs to the host program. All else counts. */
const MOVING = new RegExp(
  [
    String.raw`^attribute \S+ (?:ifindex|link_index|link_netnsid|\S+_timer|\S+\.topology_change\S*) `,
    "^sysctl (?:netfilter/nf_conntrack_count|ipv4/tcp_fastopen_key) ",
    // A DHCP client has its socket only while it asks.
    String.raw`^listener udp \S+:(?:68|546)$`,
    // These start on demand, have only waited, or are the judge's own clients.
    "^unit (?:user[@-]|systemd-(?:hostnamed|timedated)|NetworkManager-dispatcher|polkit|client-|database@|pointsman)",
    String.raw`^unit \S+-wait-online`,
    // The host program's units and records, and the old files that it keeps for a rollback.
    String.raw`^(?:file|digest|entry) \S+/\.pointsman-\S+\.old `,
    "^(?:digest|entry) /etc/(?:pointsman/|(?:systemd/system|init.d|rc.d)/\\S*pointsman)",
    // `ufw reset` keeps dated copies of the rules, and leaves its empty chains until the next boot. `ufw status` has its rules.
    String.raw`^(?:digest|entry) /etc/ufw/\S+\.rules\.\d`,
    "^nft .*ufw6?-|^nft table ip6? filter(?: chain [A-Z]+(?: type .* policy accept;)?)?$",
    // ifupdown2 writes this at its first reload.
    "^(?:digest|entry) /etc/iproute2/rt_tables.d/ifupdown2_vrf_map.conf ",
    // The stand-in for NixOS notes its last activation here.
    "^entry /etc/nixos/standin-system ",
    // A prefix that is no longer advertised runs out. The address stands for its route.
    "^(?:detail )?address .* (?:dynamic.* deprecated|deprecated.* dynamic)",
  ].join("|"),
);

/** These links are made anew at each start, with the defaults of that moment. */
const OF_PODS = /^(?!file |detail ).*veth-|^sysctl \S+\/(?:flannel\.1|cni0)\//;

/** ifupdown2 gives a bridge its own defaults when it reloads, and leaves the kernel's at boot. */
const OF_RELOAD = /^attribute \S+ linkinfo\.info_(?:slave_data\.cost|data\.mcast_hash_max) /;

/** NixOS runs the units of a new system from its next boot on. */
const OF_NEXT_SYSTEM = /^(?:digest|entry) \/etc\/systemd\/system\/(?:\S+\/)?network-(?:addresses-|setup)/;

/**
 * Turns the output of `observe.sh` into facts. One that starts with `detail` may differ between two ways to the same state, such as a
 * command and a boot.
 */
export function parseFacts(output: string): Facts {
  const facts = output
    .split(/^@@ /m)
    .slice(1)
    .flatMap((part) => {
      const [name = "", ...lines] = part.split("\n").filter((line) => line.trim() !== "");
      return (READERS[name.split(" ")[0] ?? ""] ?? plainFacts)(lines, name);
    });
  const hasLines = new Set(facts.flatMap((fact) => /^file (\S+)/.exec(fact)?.[1] ?? []));
  return facts
    .filter((fact) => !MOVING.test(fact) && !hasLines.has(/^digest (\S+)/.exec(fact)?.[1] ?? ""))
    .map((fact) =>
      [OF_PODS, OF_RELOAD, OF_NEXT_SYSTEM].some((pattern) => pattern.test(fact)) ? `detail ${fact}` : fact,
    );
}

type Reader = (lines: readonly string[], name: string) => Facts;

/** Reads each line by itself, with single spaces between its words. */
function byLine(read: (text: string, name: string) => Facts): Reader {
  return (lines, name) => lines.flatMap((line) => read(line.trim().replaceAll(/\s+/g, " "), name));
}

const plainFacts = byLine((text, name) => [`${name} ${text}`]);

const READERS: Readonly<Record<string, Reader>> = {
  link: byLine(linkFacts),
  attribute: (lines) => lines.flatMap(attributeFacts),
  address: byLine(addressFacts),
  route: byLine(routeFacts),
  route6: byLine(routeFacts),
  rule: byLine(ruleFacts),
  rule6: byLine(ruleFacts),
  queue: byLine((text) => [`queue ${text.replace(/ refcnt \d+/, "")}`]),
  forwarding: byLine((text) => (/^(?:33:33|01:00:5e):/.test(text) ? [] : [`forwarding ${text}`])),
  nft: firewallFacts,
  sysctl: byLine((text) => [`sysctl ${text.slice("/proc/sys/net/".length).replace(":", " ")}`]),
  listener: byLine((text) => [text.replace(/^(\S+) \S+ \S+ \S+ (\S+).*/, "listener $1 $2")]),
  dns: byLine((text) => text.split(" ").flatMap((word, at, [key]) => (at > 0 ? `dns ${key} ${word}` : []))),
  resolver: resolverFacts,
  answer: byLine((text) => (/^Address: [\d.]+$/.test(text) ? [`answer ${text.split(" ")[1]}`] : [])),
  file: (lines) => lines.map((line) => `file ${line.replace(":", " ")}`),
  digest: byLine((text) => [text.replace(/^(\S+) (.*)/, "digest $2 $1")]),
  unit: byLine((text) => [`unit ${text.split(" ")[0]}`]),
};

function linkFacts(text: string): Facts {
  const [, name = "", flags = "", mtu] = /^\d+: ([^:@]+)\S* <(.*?)> mtu (\d+)/.exec(text) ?? [];
  const master = / master \S+/.exec(text)?.[0] ?? "";
  return [`link ${name} mtu ${mtu} ${flags.split(",").includes("UP") ? "up" : "down"}${master}`];
}

function attributeFacts(json: string): Facts {
  const flat = (path: string, value: unknown): Facts =>
    typeof value === "object" && value !== null && !Array.isArray(value)
      ? Object.entries(value).flatMap(([key, inner]) => flat(path === "" ? key : `${path}.${key}`, inner))
      : [`${path} ${Array.isArray(value) ? JSON.stringify(value) : value}`];
  const links = JSON.parse(json) as readonly { readonly ifname: string }[];
  return links.flatMap((link) => flat("", link).map((text) => `attribute ${link.ifname} ${text}`));
}

function addressFacts(text: string): Facts {
  const [, link, address = "", rest = ""] = /^\d+: (\S+) inet6? (\S+)([^\\]*)/.exec(text) ?? [];
  const flags = rest.match(/ (?:dynamic|tentative|dadfailed|deprecated)\b/g) ?? [];
  const whole = `detail address ${address} dev ${link}${rest.trimEnd()}`;
  // Each link checks its link-local address for a moment after it comes up.
  return address.startsWith("fe80:")
    ? [whole.replace(" tentative", "")]
    : [`address ${address} dev ${link}${flags.join("")}`, whole];
}

/** A route's protocol only says who added it. The table `local` follows from the addresses. */
function routeFacts(line: string, name: string): Facts {
  if (/^(?!default).* proto ra\b|^local \S+ff:fe\S+ .*table local/.test(line)) return [];
  const text = `${name} ${line.replace(/ expires \S+/, "")}`;
  if (/ table local\b| fe80::\/64 /.test(text)) return [`detail ${text}`];
  return [text.replaceAll(/ (?:proto|pref) \S+/g, ""), `detail ${text}`];
}

function ruleFacts(text: string, name: string): Facts {
  return [`${name} ${text.replace(/ proto \S+/, "")}`, `detail ${name} ${text}`];
}

/** One fact for each value of each link. `resolvectl` wraps long lists. */
function resolverFacts(lines: readonly string[], name: string): Facts {
  return lines
    .join("\n")
    .split(/\n(?! )/)
    .flatMap((entry) => {
      const [, link = "global", values = ""] = /^(?:Global|Link \d+ \((.*?)\)):(.*)/s.exec(entry) ?? [];
      return (values.match(/\S+/g) ?? []).map((value) => `${name} ${link} ${value}`);
    });
}

/** Each rule is named with its table and chain. */
function firewallFacts(lines: readonly string[]): Facts {
  const blocks: string[] = [];
  return lines.flatMap((line) => {
    const text = line.trim();
    if (text === "}") {
      blocks.pop();
      return [];
    }
    if (text.endsWith("{")) blocks.push(text.slice(0, -2));
    return [`nft ${blocks.join(" ")}${text.endsWith("{") ? "" : ` ${text}`}`];
  });
}
