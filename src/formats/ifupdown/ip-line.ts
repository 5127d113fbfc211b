import { familyOfCommand, parseIpCommand } from "#formats/commands/index.js";
import { issueIn, parseTableName } from "#formats/reading/index.js";
import {
  bareOperation,
  err,
  inFamily,
  linkName,
  ok,
  operation,
  routeMtuIssue,
  type Source,
  viewOf,
} from "#model/index.js";
import { FAMILIES, type Family, IPV6 } from "#model/ip/index.js";
import { switchArp } from "./arp.js";
import {
  type CommandReading,
  competitorsOf,
  deleteAddresses,
  deleteRoute,
  prependRoute,
  withState,
} from "./command-context.js";
import type { IfupdownDraft } from "./draft.js";
import { say } from "./messages.js";
import { tableOfVrf } from "./vrf.js";

/** The position of a command in a boot. */
export interface CommandPlace {
  readonly draft: IfupdownDraft;
  readonly source: Source;
}

interface FamilyPlace extends CommandPlace {
  readonly family: Family;
  /** `-4` or `-6`, if the command has it. */
  readonly options: readonly string[];
}

/** Reads the arguments of `ip`, using boot context: table names, and the state that the command runs in. */
export function readIp(all: readonly string[], given: CommandPlace): CommandReading {
  const place = {
    ...given,
    family: familyOfCommand(all),
    options: all.filter((word) => /^-[46]$/.test(word)),
  };
  const words = withVrfTable(
    all.filter((word) => !place.options.includes(word)),
    place.draft,
  );
  const at = words.findIndex((word) => word === "table" || word === "lookup") + 1;
  const name = words[at] ?? "";
  if (at === 0 || !/^[a-z_][\w.-]*$/i.test(name) || parseTableName(name) !== null)
    return readNumbered(words, place);
  const number = tableNumber(place.draft, name);
  if (number !== null) return readNumbered(words.with(at, number), place);
  // The table affects only packets that a rule sends to it.
  const read = readNumbered(words.with(at, UNUSED_TABLE), place);
  if (!read.ok) return read;
  place.draft.issues.push(issueIn(place.family, say.tableName(place.source, name)));
  const action = { kind: "unmodelled", text: `lookup ${name}` } as const;
  return ok(
    read.value
      .map(bareOperation)
      .flatMap((one) =>
        one.kind === "rule-add" ? inFamily({ ...one, rule: { ...one.rule, action } }, place.family) : [],
      ),
  );
}

/** `vrf NAME` of a route stands for the table of that VRF; ip-route(8). */
function withVrfTable(words: readonly string[], draft: IfupdownDraft): readonly string[] {
  const at = "route".startsWith(words[0] ?? "-") ? words.indexOf("vrf") : -1;
  const table = at === -1 ? null : tableOfVrf(draft, words[at + 1]);
  return table === null ? words : words.toSpliced(at, 2, "table", String(table));
}

const UNUSED_TABLE = "4294967294";

function tableNumber(draft: IfupdownDraft, name: string): string | null {
  const files = [...draft.tableFiles, `/etc/iproute2/rt_tables.d/${name}.conf`];
  const lines = files.flatMap((path) => draft.open(path)?.text.split("\n") ?? []);
  const row = lines
    .map((line) => line.trim().split(/\s+/))
    .find(([id = "", own]) => own === name && /^\d/.test(id));
  return row?.[0] ?? (draft.flavour === "ifupdown2" ? tableOfVrf(draft, name)?.toString() : null) ?? null;
}

function readNumbered(words: readonly string[], place: FamilyPlace): CommandReading {
  const [object = "", verb = "", ...rest] = words;
  const is = (name: string): boolean => object !== "" && name.startsWith(object);
  if (is("address") && verb === "flush") return flushAddresses(rest, place);
  if (is("route")) return readRoute(verb, rest, place);
  if (is("link") && verb === "set" && rest.includes("arp")) return setArp(rest, place.draft);
  if (is("tunnel") && verb === "add") return addTunnel(rest);
  if (object === "tuntap" && verb === "add") return addTuntap(rest);
  return parseIpCommand([...place.options, ...words], place.draft.rulePriority[place.family.name] - 1);
}

function setArp(words: readonly string[], draft: IfupdownDraft): CommandReading {
  const at = words.indexOf("arp");
  const rest = words.toSpliced(at, 2);
  const read = parseIpCommand(["link", "set", ...rest, "up"]);
  const last = read.ok ? read.value.find(({ kind }) => kind === "link-up") : undefined;
  if (last?.kind !== "link-up" || !/^o(?:n|ff)$/.test(words[at + 1] ?? ""))
    return err("this `arp` setting of `ip link set` is not modelled");
  switchArp(draft, last.link, words[at + 1] === "on");
  return parseIpCommand(["link", "set", ...rest]);
}

function flushAddresses(words: readonly string[], { draft, family, options }: FamilyPlace): CommandReading {
  const [name, more] = words.filter((word) => word !== "dev");
  if (name === undefined || more !== undefined)
    return err("`ip address flush` is only supported for all addresses of one interface");
  const families = options.length === 0 ? FAMILIES : [family];
  return withState(draft, (host) =>
    ok(families.flatMap((each) => deleteAddresses(viewOf(host, each), linkName(name)).toReversed())),
  );
}

function readRoute(
  verb: string,
  given: readonly string[],
  { draft, source, family, options }: FamilyPlace,
): CommandReading {
  const words = given.filter((word) => word !== "lock");
  const [mtu] = words.includes("mtu") ? words.splice(words.indexOf("mtu"), 2).slice(1) : [];
  if (mtu !== undefined) draft.issues.push(routeMtuIssue("ifupdown", mtu, source));
  if (verb === "flush" && /^table \d+$/.test(words.join(" ")))
    return flushTable(Number(words[1]), draft, family);
  if (family === IPV6 || (verb !== "prepend" && verb !== "change"))
    return parseIpCommand([...options, "route", ...(verb === "" ? [] : [verb]), ...words]);
  const read = parseIpCommand(["route", "replace", ...words]);
  const [first] = read.ok ? read.value : [];
  if (first?.kind !== "route-replace") return read;
  if (verb === "prepend") return prependRoute(draft, first.route);
  return withState(draft, (host) =>
    competitorsOf(host, first.route).length > 0
      ? read
      : err("no earlier line adds the route that it changes"),
  );
}

function flushTable(table: number, draft: IfupdownDraft, family: Family): CommandReading {
  return withState(draft, (host) =>
    ok(
      viewOf(host, family)
        .routes.filter((route) => route.table === table)
        .map(deleteRoute),
    ),
  );
}

/** A tap is a NIC connected to a program; the outcome of packets entering a tun is unknown. */
function addTuntap(words: readonly string[]): CommandReading {
  const bare = words.join(" ").replace(/\b(?:user|group) \S+|\b(?:pi|one_queue|vnet_hdr|multi_queue)\b/g, "");
  const mode = /\bmode (tap|tun)\b/.exec(bare);
  const [name = "", more] = bare
    .replace(mode?.[0] ?? "", "")
    .split(" ")
    .filter((word) => !["", "dev", "name"].includes(word));
  if (mode === null || more !== undefined || !/^\w[\w.-]{0,14}$/.test(name))
    return err("`ip tuntap add` is only supported with a name and a mode");
  const type =
    mode[1] === "tap" ? ({ kind: "ethernet" } as const) : ({ kind: "other", name: "tun" } as const);
  return ok([{ kind: "link-add", link: operation.link({ name: linkName(name), type }) }]);
}

/** Traffic that enters a tunnel is unknown; the rest of the host stays known. */
function addTunnel(words: readonly string[]): CommandReading {
  const [name = "mode"] = words.filter((word) => word !== "name");
  if (name === "mode") return err("`ip tunnel add` has no interface name");
  const link = operation.link({ name: linkName(name), type: { kind: "other", name: "tunnel" } });
  return ok([{ kind: "link-add", link }]);
}
