import { err, ok, type Result } from "#model/index.js";
import { majorityOf, type Quorum, type QuorumLink } from "#model/quorum/index.js";
import type { QuorumSite } from "./site.js";

interface Section {
  /** Such as `nodelist.node`. */
  readonly path: string;
  readonly values: Map<string, string>;
}

type Values = ReadonlyMap<string, string> | undefined;

const LINK_NUMBERS = [0, 1, 2, 3, 4, 5, 6, 7];
/** Each further link takes the next port; corosync.conf(5). */
const FIRST_PORT = 5405;
const QNETD_PORT = 5403;
const MAX_DEPTH = 16;

/** Reads the members and links of `corosync.conf`, or says why it cannot. */
export function readCorosync(text: string, site: QuorumSite): Result<Omit<Quorum, "file" | "hasHa">, string> {
  const sections = parseSections(text);
  if (!sections.ok) return sections;
  const all = (path: string): readonly Values[] =>
    sections.value.flatMap((section) => (section.path === path ? section.values : []));
  const [[totem], [arbiter], nodes] = [all("totem"), all("quorum.device.net"), all("nodelist.node")];
  const rings = LINK_NUMBERS.flatMap((number) => readRing(number, nodes, all("totem.interface"), site) ?? []);
  if (rings.length === 0) return err("it has no `nodelist` with addresses");
  const hosts = new Map(
    rings.flatMap(({ ends }) => ends.flatMap(({ name, host }) => (host ? [[name, host]] : []))),
  );
  const members = nodes.map((node) => ({
    name: nameOf(node),
    host: hosts.get(nameOf(node)) ?? null,
    votes: numberIn(node, "quorum_votes") ?? 1,
  }));
  const qdevice: QuorumLink = {
    id: "qdevice",
    ports: [{ protocol: "tcp", number: numberIn(arbiter, "port") ?? QNETD_PORT }],
    ends: [site.locate(arbiter?.get("host") ?? "", "qnetd")],
  };
  return ok({
    kind: "corosync",
    name: totem?.get("cluster_name") ?? "",
    members,
    spareVotes: countSpareVotes(members, all),
    links: arbiter === undefined ? rings : [...rings, qdevice],
    ...(totem?.get("transport")?.startsWith("udp") && { hasFixedLink: true }),
  });
}

/** As in corosync's exec/coroparse.c, each line opens a section, closes one, or sets one key. */
function parseSections(text: string): Result<readonly Section[], string> {
  const [sections, open]: [Section[], Section[]] = [[], []];
  for (const [index, line] of text
    .split("\n")
    .map((each) => each.trim())
    .entries()) {
    if (line === "" || line.startsWith("#")) continue;
    const [parent, colon] = [open.at(-1), line.indexOf(":")];
    if (line.endsWith("{") && open.length < MAX_DEPTH) {
      const section = {
        path: [parent?.path ?? [], line.slice(0, -1).trim()].flat().join("."),
        values: new Map(),
      };
      sections.push(section);
      open.push(section);
    } else if (/^[^{:]+:/.test(line))
      parent?.values.set(line.slice(0, colon).trim(), line.slice(colon + 1).trim());
    else if (line !== "}" || open.pop() === undefined)
      return err(`line ${index + 1} is neither a section nor a setting`);
  }
  return open.length === 0 ? ok(sections) : err("a closing brace is missing");
}

function readRing(
  number: number,
  nodes: readonly Values[],
  interfaces: readonly Values[],
  site: QuorumSite,
): QuorumLink | null {
  const ends = nodes.flatMap((node) => {
    const address = node?.get(`ring${number}_addr`);
    return address === undefined ? [] : site.locate(address, nameOf(node));
  });
  const own = interfaces.find(
    (each) => (numberIn(each, "linknumber") ?? numberIn(each, "ringnumber") ?? 0) === number,
  );
  const port = { protocol: "udp", number: numberIn(own, "mcastport") ?? FIRST_PORT + number } as const;
  return ends.length === 0
    ? null
    : { id: `${number}`, ports: own?.get("knet_transport") === "sctp" ? [] : [port], ends };
}

/** votequorum(5) and corosync-qdevice(8). */
function countSpareVotes(members: Quorum["members"], all: (path: string) => readonly Values[]): number {
  const [[quorum], [device], [arbiter]] = [all("quorum"), all("quorum.device"), all("quorum.device.net")];
  const usual = arbiter?.get("algorithm") === "lms" ? members.length - 1 : 1;
  const ofDevice = device === undefined ? 0 : (numberIn(device, "votes") ?? usual);
  const total = members.reduce((sum, { votes }) => sum + votes, ofDevice);
  if (numberIn(quorum, "two_node") === 1 && members.length === 2 && device === undefined) return 1;
  return Math.max(0, total - majorityOf(Math.max(total, numberIn(quorum, "expected_votes") ?? 0)));
}

function nameOf(node: Values): string {
  return node?.get("name") ?? node?.get("nodeid") ?? node?.get("ring0_addr") ?? "";
}

function numberIn(values: Values, key: string): number | null {
  const text = values?.get(key) ?? "";
  return /^\d{1,5}$/.test(text) ? Number(text) : null;
}
