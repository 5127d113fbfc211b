import {
  type AddressWays,
  addEntries,
  addSection,
  bareEntries,
  countingEntry,
  dropEntry,
  dropSection,
  entriesOf,
  formatLength,
  lineAt,
  type Old,
  type Proposal,
  type Proposed,
  replaceAddress,
  replaceAt,
  type SectionEntry,
  setEntry,
} from "#formats/editing/index.js";
import {
  type Cidr,
  FAMILIES,
  familyOf,
  formatIp,
  formatPrefix,
  IPV4,
  isIPv6,
  parseIp,
  prefix,
} from "#model/ip/index.js";
import { withComments } from "./edit-layout.js";
import { onlyOperation } from "./edit-route-line.js";
import {
  addressLines,
  DOWN,
  type EditedStanza,
  isIPv4Stanza,
  isStanzaFor,
  type StanzaLine,
  type Stanzas,
  setByCommand,
  stanzasOf,
} from "./edit-stanza.js";

/** An address is an `address` line plus its detail lines, or an `ip address` command with its teardown lines. */
export const ADDRESS_WAYS: AddressWays<Stanzas, StanzaLine> = { add, drop, replace };

/** Lines that add details to an address and mean nothing without one. */
const DETAILS = ["netmask", "broadcast", "network", "pointopoint", "scope"];
const DYNAMIC: ReadonlySet<string> = new Set(["dhcp", "bootp", "ipv4ll"]);

function add(files: Stanzas, link: string, to: Cidr): Proposed {
  const [all, family] = [stanzasOf(files, link), familyOf(to.address)];
  // A static IPv6 stanza works next to one with `auto` or `dhcp`.
  const stanzas = all.filter(
    (stanza) =>
      isStanzaFor(stanza, family) && (family === IPV4 || !/^(?:auto|dhcp)$/.test(stanza.parsed.method ?? "")),
  );
  const dynamic = stanzas.find(({ parsed }) => DYNAMIC.has(parsed.method ?? ""));
  if (dynamic !== undefined)
    return { found: `method \`${dynamic.parsed.method}\` on \`${link}\``, source: dynamic.source };
  const last = stanzas.findLast(({ name }) => name === link) ?? stanzas.at(-1);
  if (last === undefined) {
    const other = all.findLast(({ name }) => name === link);
    return other === undefined
      ? { found: `no stanza for \`${link}\``, source: null }
      : [appendStanza(withComments(other), to)];
  }
  const home = stanzas.findLast((stanza) => addressLines(stanza, family).length > 0);
  if (home === undefined) return [insertFirst(last, to), appendStanza(last, to)];
  if (files.flavour !== "ifupdown2") return [appendStanza(last, to)];
  // Insert after the netmask too: ifupdown2 applies it to the last address above it.
  const behind = [...addressLines(home, family), ...entriesOf(home, ...DETAILS)];
  return [addEntries(home, { address: formatPrefix(to) }, behind), appendStanza(last, to)];
}

function insertFirst(stanza: EditedStanza, to: Cidr): Proposal {
  const method = stanza.parsed.method === "manual" ? setMethod(stanza, "static") : [];
  const head = { ...stanza, lastLine: stanza.lastLineOfHead };
  return [
    ...method,
    ...addEntries(
      head,
      { address: formatPrefix(to) },
      isIPv6(to.address) ? entriesOf(stanza, "address", "netmask") : [],
    ),
  ];
}

/** Debian's ifupdown has one address for each stanza, and several stanzas for each interface; interfaces(5). */
function appendStanza(stanza: EditedStanza, to: Cidr): Proposal {
  const netmask = isIPv6(to.address) ? null : countingEntry(stanza, "netmask");
  return addSection(stanza, `iface ${stanza.name} ${isIPv6(to.address) ? "inet6" : "inet"} static`, {
    address: netmask === null ? formatPrefix(to) : formatIp(to.address),
    netmask: netmask === null ? null : formatLength(to.length, netmask.value),
  });
}

function drop(old: Old<StanzaLine, Cidr>, files: Stanzas): Proposed {
  const { section, entry } = old;
  if (entry.key !== "address") return editCommands(old, files, dropEntry);
  if (entriesOf(section, "address").length > 1) {
    const isLastBare = FAMILIES.flatMap((family) => bareEntries(section, "address", family)).every(
      (one) => one === entry,
    );
    return [[entry, ...(isLastBare ? entriesOf(section, "netmask") : [])].flatMap(dropEntry)];
  }
  const lines = entriesOf(section, "address", ...DETAILS);
  const isAllOfIt = lines.length === section.entries.length;
  const others = files.stanzas.filter(
    ({ name, parsed }) => parsed !== section.parsed && name === section.name,
  );
  // The last IPv4 stanza stays, because DHCP may take the place of its address.
  const hasOther = isIPv4Stanza(section) ? others.some(isIPv4Stanza) : others.length > 0;
  const emptied = [...lines.flatMap(dropEntry), ...setMethod(section, "manual")];
  return isAllOfIt && hasOther ? [dropSection(section, ["above"]), emptied] : [emptied];
}

/** Replaces the method in a stanza header that has one: `static`, `manual`. */
export function setMethod({ file, source, parsed: { method } }: EditedStanza, after: string): Proposal {
  const start = /^\s*iface\s+\S+\s+\S+\s+/.exec(lineAt(file.text, source.line)?.text ?? "")?.[0];
  if (method === null || method === "loopback" || start === undefined) return [];
  return replaceAt(file.text, { ...source, column: start.length + 1 }, { before: method, after });
}

/** ifupdown always reads the netmask. The old `network` line is updated with the address if it was correct before. */
function replace(old: Old<StanzaLine, Cidr>, to: Cidr, files: Stanzas): Proposed {
  if (old.entry.key !== "address")
    return editCommands(old, files, (entry) => rewriteAddress(entry, old.from, to));
  const networkOf = ({ address, length }: Cidr): string => formatIp(prefix(address, length).address);
  const networks = entriesOf(old.section, "network")
    .filter(({ value }) => value === networkOf(old.from) && addressLines(old.section, IPV4).length === 1)
    .flatMap((entry) => setEntry(entry, networkOf(to)));
  const form = { withLength: formatPrefix(to), isMaskRead: files.flavour === "ifupdown" };
  return [[...replaceAddress(old, to, form), ...networks]];
}

/** Edits the command that adds an address, and those that delete it. A line that does more than that is left to the operator. */
function editCommands(
  old: Old<StanzaLine, Cidr>,
  files: Stanzas,
  edit: (entry: SectionEntry) => Proposal,
): Proposed {
  const { name } = old.section;
  if (onlyOperation(old.entry.value, name)?.kind !== "address-add") return setByCommand(old);
  const teardowns = stanzasOf(files, name)
    .flatMap((stanza) => entriesOf(stanza, ...DOWN))
    .filter(({ value }) => {
      const operation = onlyOperation(value, name);
      return operation?.kind === "address-delete" && operation.ip === old.from.address;
    });
  const edits = [old.entry, ...teardowns].map(edit);
  return edits.some((each) => each.length === 0) ? setByCommand(old) : [edits.flat()];
}

/** Nothing if the address is no word of its own, as in `ifconfig` with a netmask, or if other addresses in the line depend on it. */
function rewriteAddress(entry: SectionEntry, from: Cidr, to: Cidr): Proposal {
  const ipOf = (word: string) => parseIp(word.replace(/\/.*/, ""));
  const [own, ...others] = entry.value.split(/\s+/).filter((word) => ipOf(word) !== null);
  if (own === undefined || others.length > 0 || ipOf(own) !== from.address) return [];
  return setEntry(entry, entry.value.replace(own, formatPrefix(to)));
}
