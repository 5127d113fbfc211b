import { isMeantAsChange } from "#formats/change/index.js";
import { type FileOwner, tryRead } from "#model/index.js";
import { findIps, formatIp } from "#model/ip/index.js";
import { type Caveat, listHostFiles } from "#plan/file/index.js";
import { about, type NetworkEnds, type UnknownOutcome, unproved } from "#plan/planner/index.js";
import { listUnreadPaths } from "#plan/review/index.js";
import type { Network, OpenedChange } from "#simulate/boot/index.js";
import { findEditedFiles } from "./edited-files.js";
import { findOwner } from "./find-owner.js";
import { say } from "./messages.js";

const TERRAFORM = /\.(?:tf|tofu|tfvars)(?:\.json)?$|\.tftpl$|(?:^|\/)terragrunt\.hcl$/;

/** The paths of the files from which each program may generate a host's network files. */
const SOURCES: Readonly<Record<FileOwner, readonly RegExp[]>> = {
  ansible: [
    /(?:^|\/)(?:ansible|group_vars|host_vars|inventor(?:y|ies)|roles|playbooks|vars|tasks)\/|\.j2$/,
    /(?:^|\/)(?:inventory|playbook|site|vars)(?:[._-][^/]*)?$|(?:^|(?<!\betc)\/)hosts(?:\.(?:ini|ya?ml))?$/,
  ],
  puppet: [/\.(?:pp|erb|epp)$|(?:^|\/)(?:hiera)?data\//],
  salt: [/\.(?:sls|jinja2?|j2)$/],
  chef: [/\.(?:rb|erb)$|(?:^|\/)(?:data_bags|environments|nodes|roles)\/.*\.json$/],
  terraform: [TERRAFORM],
  "cloud-init": [
    TERRAFORM,
    /(?:^|\/)(?:network[-_]config|cloud-?init)[^/]*$|(?:^|\/)qemu-server\/\d+\.conf$/,
  ],
  "proxmox-container": [TERRAFORM, /(?:^|\/)lxc\/\d+\.conf$/],
  "proxmox-sdn": [/(?:^|\/)sdn\/\w+\.cfg$/],
  other: [/\.(?:j2|jinja2?|erb|epp|tm?pl|tftpl|template)$/],
};

/** A change to the sources of generated files that these files do not show has an unknown effect. */
export function stopAtSources(ends: OpenedChange): UnknownOutcome | null {
  const { owners, places } = findChangedSources(ends);
  const paths = places.map((place) => place.slice(0, place.lastIndexOf(":")));
  return places.length === 0 ? null : about(paths, unproved(`${say.sources(owners, places)} ${say.render}`));
}

/** The same for a plan that goes ahead anyway. */
export function findSourceCaveats(ends: OpenedChange): readonly Caveat[] {
  const { owners, places } = findChangedSources(ends);
  if (places.length === 0) return [];
  return [{ kind: "request", message: say.sources(owners, places), notCovered: say.sourcesLeftOut }];
}

/** The changed files from which this program may generate others. */
export function listChangedSources(ends: OpenedChange, owner: FileOwner): readonly string[] {
  return listSources(ends, SOURCES[owner]);
}

/** A change file may lie in a directory such as `roles/` too. */
function listSources(ends: OpenedChange, patterns: readonly RegExp[]): readonly string[] {
  return listUnreadPaths(ends, (path) => isAmong(patterns, path) && !path.endsWith(".md")).filter(
    (path) => !isMeantAsChange(textOf(ends.after, path) || textOf(ends.before, path), path),
  );
}

function findChangedSources(ends: OpenedChange): {
  readonly owners: readonly FileOwner[];
  /** `FILE:LINE` of the first such line in each file. */
  readonly places: readonly string[];
} {
  const { before, after } = ends;
  const patterns = Object.values(SOURCES).flat();
  const paths = listSources(ends, patterns);
  if (paths.length === 0) return { owners: [], places: [] };
  const links = listLinks(ends);
  const edited = findEditedFiles(ends);
  const found = listOwners(after).flatMap((owner) => {
    const texts = edited.flatMap((file) => (file.owner === owner ? textOf(after, file.path) : []));
    const rendered = new Set(listLines(texts.join("\n"), links).flatMap(({ values }) => values));
    return paths
      .filter((path) => isAmong(SOURCES[owner], path))
      .flatMap((path) => {
        const [old, young] = [listLines(textOf(before, path), links), listLines(textOf(after, path), links)];
        const known = new Set(old.flatMap(({ values }) => values));
        // If the generated files change too and have each new value, they were rendered from these sources.
        const isRendered = ({ values }: SourceLine): boolean =>
          texts.length > 0 && values.every((value) => known.has(value) || rendered.has(value));
        const line = listChanged(old, young).find((each) => !isRendered(each));
        return line === undefined ? [] : { owner, place: `${path}:${line.number}` };
      });
  });
  return {
    owners: [...new Set(found.map(({ owner }) => owner))],
    places: [...new Set(found.map(({ place }) => place))],
  };
}

function isAmong(patterns: readonly RegExp[], path: string): boolean {
  return patterns.some((pattern) => pattern.test(path));
}

/** The interfaces of the hosts that have files. Those of devices have any names. */
function listLinks({ before, after }: NetworkEnds): ReadonlySet<string> {
  const names = [before, after].flatMap(({ fleet, snapshot }) =>
    (fleet?.hosts ?? [])
      .filter(({ device }) => device === undefined)
      .flatMap(({ id }) => snapshot.hosts.get(id)?.links.map(({ name }) => name) ?? []),
  );
  return new Set(names.filter((name) => name !== "lo"));
}

function listOwners({ fleet, tree }: Network): readonly FileOwner[] {
  if (fleet === null || tree === null) return [];
  const owners = fleet.hosts.flatMap((host) =>
    listHostFiles(host, tree).flatMap((file) => findOwner(host, file, tree) ?? []),
  );
  return [...new Set(owners)];
}

function textOf({ tree }: Network, path: string): string {
  return tryRead(() => tree?.read(path) ?? null) ?? "";
}

interface SourceLine {
  readonly number: number;
  readonly text: string;
  /** Its addresses, prefix lengths, MTUs and interfaces. */
  readonly values: readonly string[];
}

/** A prefix length after an address or a placeholder, or a number under a key that names a prefix length, an MTU or a VLAN. */
const NUMBER =
  /(?<=(?:\.\d+|:[\da-f]*|[}>"'])\/)\d{1,3}\b(?![./])|(?<=(?:mtu|prefix|mask|cidr|vlan)\w{0,20}(?:["'\s:=|{(]|default){1,20})\d+\b(?!\.)/gi;
const INTERFACE = /^(?:eth|en[opsx]|wl(?:an|p)|bond|vmbr|br|vlan)\d[\w.]*$/;

/** The lines that have such values, without comments. */
function listLines(text: string, links: ReadonlySet<string>): readonly SourceLine[] {
  let variable = "";
  return text.split("\n").flatMap((written, index) => {
    const bare = written.replace(/(?:^|\s)(?:#|\/\/).*/, "").trim();
    // Terraform has a variable's name and its value on different lines.
    variable = /^variable\s+"(\w+)"/.exec(bare)?.[1] ?? variable;
    const line = bare.replace(/^default(?=\s*=)/, variable);
    const values = [
      ...findIps(line).map(({ ip }) => formatIp(ip)),
      ...(line.match(NUMBER) ?? []),
      ...line.split(/[^\w.-]+/).filter((word) => links.has(word) || INTERFACE.test(word)),
    ];
    return values.length === 0 ? [] : { number: index + 1, text: line.replace(/\s+/g, " "), values };
  });
}

/** The lines that come, then those that go. If there are none, those that trade places, as when two hosts swap addresses. */
function listChanged(old: readonly SourceLine[], young: readonly SourceLine[]): readonly SourceLine[] {
  const without = (own: readonly SourceLine[], other: readonly SourceLine[]): readonly SourceLine[] => {
    const texts = new Set(other.map(({ text }) => text));
    return own.filter(({ text }) => !texts.has(text));
  };
  const changed = [...without(young, old), ...without(old, young)];
  if (changed.length > 0) return changed;
  return [...young.filter(({ text }, index) => text !== old[index]?.text), ...old.slice(young.length)];
}
