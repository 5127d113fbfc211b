import { grouped, isCniLink, lastingIpv6, subnetOfIpv6 } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { list, plural, table, truncate } from "#model/text/index.js";
import { hasUnknownKey, shortReason } from "./describe-device.js";
import { configurationOf, formatsOf, isOnlyRead } from "./describe-fleet.js";
import { type FoundCluster, findClusters, isNode } from "./find-clusters.js";
import { type DescribedFleet, mapOf } from "./fleet-file/described.js";
import type { KnownFleet } from "./fleet-file/known-fleet.js";
import { readKnownFleet } from "./fleet-file/known-fleet.js";
import type { FleetChange } from "./fleet-file/merge-fleet-file.js";
import type { FoundDevice, FoundFleet, FoundHost, SilentHost } from "./found.js";
import { findMissedNodes } from "./missed-nodes.js";
import { platformOf } from "./platform.js";
import { stoppedUnitOf } from "./stopped-nodes.js";
import type { KubernetesNode } from "./survey/host-survey.js";

/** Everything to report about one run. */
export interface Summary {
  readonly found: FoundFleet;
  readonly described: DescribedFleet;
  /** The clusters that the fleet file had before. */
  readonly known?: KnownFleet["clusters"];
  /** Changes to the fleet file; empty if it is new. */
  readonly changes: readonly FleetChange[];
  readonly silent: readonly SilentHost[];
  /** Hints for fleet file hosts whose login failed. */
  readonly hints?: readonly string[];
  /** What happened to the nodes that their cluster no longer lists. */
  readonly removals?: readonly string[];
  /** Copies that stand in for files that could not be read. */
  readonly keptCopies?: readonly string[];
  /** Whether another run would query neighbours that this one discovered too late. */
  readonly hasUnasked?: boolean;
  readonly copies: readonly { readonly kind: FleetChange["kind"]; readonly path: string }[];
  /** Addresses, routes and MTUs that are new or gone since the last run. */
  readonly states: readonly string[];
  /** The previous findings are unknown. */
  readonly isFirst: boolean;
  /** Errors from the fleet file reader. */
  readonly problems: readonly string[];
  readonly snapshot: string;
}

/** Renders a one-page summary of findings, changes and next steps. */
export function renderSummary(summary: Summary): string {
  const { found, described, changes, silent, states, isFirst, problems, snapshot } = summary;
  const known = summary.known ?? new Map();
  const copies = summary.copies.filter(({ kind }) => !isFirst || kind === "kept");
  const isSame = !isFirst && changes.length + copies.length + states.length === 0;
  const guesses = described.comments.length;
  const clusters = findClusters(found, known);
  const { operator } = readKnownFleet(described.tree);
  const managed = found.hosts.filter((host) => !isOnlyRead(host, operator));
  const lines = [
    `Found ${plural(found.hosts.length, "host")}${found.devices.length === 0 ? "" : ` and ${plural(found.devices.length, "device")} without a login`}.`,
    ...table([
      ...found.hosts.map((host) => (managed.includes(host) ? hostRow(host) : operatorRow(host))),
      ...found.devices.map(deviceRow),
    ]),
    ...clusters.map(clusterLine),
    ...ipv6Lines(found.hosts),
    ...section(
      "Not running",
      found.hosts.flatMap((host) => stoppedLines(host, known)),
    ),
    ...section(
      "Not in any cluster",
      findMissedNodes(found.hosts, clusters).map(({ id, text }) => `${id}: ${text}`),
    ),
    ...section("Not reached", [...silent.map(({ name, why }) => `${name}: ${why}`), ...unseenLines(summary)]),
    ...section("Not read", unreadLines(managed, summary.keptCopies ?? [])),
    ...section("Login failed", summary.hints ?? []),
    ...section("No longer in a cluster", summary.removals ?? []),
    ...section("In pointsman.yaml", changes.map(changeLine)),
    ...section("Still named as devices", found.hosts.filter(hasDeviceName).map(renameLine)),
    ...section(
      "Config files",
      copies.map(
        ({ kind, path }) =>
          `${SIGNS[kind]} ${path}${kind === "kept" ? " (your edits are kept; to get the host's version, delete this copy and run init again)" : ""}`,
      ),
    ),
    ...section("On the hosts", states),
    ...(isSame ? ["", "Nothing has changed since the last `pointsman init`."] : []),
    ...section("Unknown host keys", found.devices.filter(hasUnknownKey).map(keyLine)),
    ...section("Fix these errors in pointsman.yaml", problems),
    "",
    `Wrote pointsman.yaml${guesses > 0 ? " (its comments mark what was guessed)" : ""}, hosts/ and ${snapshot}/.`,
    `Next: ${summary.hasUnasked === true ? ASK_AGAIN : ""}pointsman check`,
    "Then: pointsman apply --change change.yaml (start from change.example.yaml)",
  ];
  return `${lines.join("\n")}\n`;
}

const ASK_AGAIN = "pointsman init (to try the newly found devices), then ";

/** Indented lines below a title, or nothing. */
export function section(title: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : ["", title, ...lines.map((line) => `  ${line}`)];
}

/** Nodes that the API lists, but that neither answer nor are in the fleet file. */
function unseenLines({ found, described }: Summary): readonly string[] {
  const inFleet = mapOf(described.tree["hosts"]);
  const isSeen = (node: KubernetesNode): boolean =>
    (node.name.split(".")[0] ?? "") in inFleet ||
    found.hosts.some((host) => isNode(host, node)) ||
    found.devices.some(({ addresses }) => addresses.some(({ ip }) => node.addresses.includes(ip)));
  const unseen = found.hosts.flatMap((host) => {
    const { nodes } = host.survey.kubernetes;
    return nodes.some((node) => isNode(host, node)) ? nodes.filter((node) => !isSeen(node)) : [];
  });
  return [...new Set(unseen.map(({ name }) => name))].map(
    (name) => `${name}: its cluster lists this node, but it does not answer. Run this again when it is up.`,
  );
}

function unreadLines(hosts: readonly FoundHost[], keptCopies: readonly string[]): readonly string[] {
  const lines = hosts.flatMap(({ id, survey }) =>
    survey.unread.length === 0 ? [] : [`${id}: ${list(survey.unread, MOST_UNREAD)}`],
  );
  const advice = [
    "The login may not read these, or they are over 1 MiB. Pointsman cannot check or change what they configure.",
    "Log in as root or as a user with passwordless sudo, or copy them to the same paths below hosts/NAME/. Then run this again.",
  ];
  return [
    ...lines,
    ...(lines.length === 0 ? [] : advice),
    ...keptCopies.map((path) => `${path} is used as it is. It could not be compared with the host's file.`),
  ];
}

const MOST_UNREAD = 8;

function stoppedLines(host: FoundHost, known: KnownFleet["clusters"]): readonly string[] {
  const unit = stoppedUnitOf(host, known);
  if (unit === null) return [];
  return [
    `${host.id}: ${unit} is installed but not running. See \`systemctl status ${unit}\` there, and run this again when it has started.`,
  ];
}

function keyLine({ id, addresses }: FoundDevice): string {
  const [first] = addresses;
  return `${id}${first === undefined ? "" : ` (${formatIp(first.ip)})`}: connect once by hand, or run this again with --accept-new-host-keys`;
}

function hasDeviceName({ id }: FoundHost): boolean {
  return /^device(?:-\d+){4}$/.test(id);
}

function renameLine({ id }: FoundHost): string {
  return `${id}: to rename it, replace the name everywhere in pointsman.yaml, run this again, and delete hosts/${id}/`;
}

type Row = readonly [name: string, what: string, how: string];

function hostRow(host: FoundHost): Row {
  const { id, survey, ssh } = host;
  const configFormats = formatsOf(configurationOf(host));
  const none = survey.unread.length === 0 ? "no supported config files" : "config files not read";
  const files = configFormats.length === 0 ? none : configFormats.join(", ");
  return [id, `${platformOf(survey)}: ${files}`, ssh ?? ""];
}

function operatorRow({ id, survey }: FoundHost): Row {
  return [id, platformOf(survey), "this machine"];
}

function deviceRow(device: FoundDevice): Row {
  const { id, addresses } = device;
  return [
    id,
    `device: ${addresses.map(({ ip }) => formatIp(ip)).join(", ")}`,
    `no login: ${truncate(shortReason(device))}`,
  ];
}

function clusterLine({ installer: { title }, version, servers, agents, cni }: FoundCluster): string {
  return `Cluster: ${`${title} ${version}`.trim()}, ${plural(servers.length, "server")}, ${plural(agents.length, "agent")}; pod network: ${cni}`;
}

function ipv6Lines(hosts: readonly FoundHost[]): readonly string[] {
  const subnets = hosts.flatMap(({ state }) => [
    ...new Set(
      lastingIpv6(state.ipv6?.addresses).flatMap((own) =>
        isCniLink(own.link) || (own.length === 128 && !own.origin) ? [] : subnetOfIpv6(own),
      ),
    ),
  ]);
  const counted = grouped(subnets, (subnet) => subnet).map(
    (same) => `${same[0]} (${plural(same.length, "host")})`,
  );
  return counted.length === 0 ? [] : [`IPv6: ${list(counted, MOST_SUBNETS)}`];
}

const MOST_SUBNETS = 4;

const SIGNS = { added: "+", changed: "~", removed: "-", kept: "=", missing: "?" } as const;

/** One change of the fleet file, after its sign. */
export function changeLine({ kind, path, from, to }: FleetChange): string {
  const place = `${SIGNS[kind]} ${path.join(".")}`;
  switch (kind) {
    case "changed":
      return from === "" || to === "" ? place : `${place}: ${from} -> ${to}`;
    case "kept":
      return `${place}: kept ${from === "" ? "your value" : from}, but found ${to === "" ? "a different one" : to}`;
    case "missing":
      return `${place}: kept, but not found this time`;
    default:
      return from === "" && to === "" ? place : `${place}: ${to === "" ? from : to}`;
  }
}
