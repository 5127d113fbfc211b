import { type PathStep, parseChecked, parseNetwork } from "#formats/document/index.js";
import type { Issue, Source } from "#model/index.js";
import { isIPv6, parseIp } from "#model/ip/index.js";
import type { ChangeEntry } from "./change.js";
import { say } from "./messages.js";
import type { EntryDocument } from "./schema.js";

/** One item of `changes`, with its place in the file. */
export interface ParsedEntry {
  readonly document: EntryDocument;
  readonly valueAt: (...path: readonly PathStep[]) => Source;
  readonly keyAt: (...path: readonly PathStep[]) => Source;
  readonly issues: Issue[];
}

/** Converts an entry that changes a whole cluster; null for one that changes hosts. */
export function convertClusterEntry(entry: ParsedEntry): readonly ChangeEntry[] | null {
  const { cluster, flannelBackend, nodeNetwork, vip, vipHolder } = entry.document;
  if ((vip ?? vipHolder) !== undefined) return convertVip(entry);
  if (nodeNetwork !== undefined) return convertNodeNetwork(entry, nodeNetwork);
  return (cluster ?? flannelBackend) === undefined ? null : convertBackend(entry);
}

function convertVip(entry: ParsedEntry): readonly ChangeEntry[] {
  const { vip, vipHolder: holder = "keepalived" } = entry.document;
  const subject = convertSubject(entry, "vip", "vipHolder");
  if (subject === null || vip === undefined) return [];
  return [{ kind: "vip", ...subject, ip: parseChecked(parseIp, vip), holder }];
}

function convertNodeNetwork(entry: ParsedEntry, text: string): readonly ChangeEntry[] {
  const subject = convertSubject(entry, "nodeNetwork");
  const network = parseChecked(parseNetwork, text);
  if (isIPv6(network.address)) entry.issues.push(say.nodeNetworkOfIpv6(entry.valueAt("nodeNetwork")));
  return subject === null ? [] : [{ kind: "node-network", ...subject, network }];
}

function convertBackend(entry: ParsedEntry): readonly ChangeEntry[] {
  const { document, issues, keyAt } = entry;
  const { cluster, flannelBackend } = document;
  if (cluster !== undefined && flannelBackend === undefined && Object.keys(document).length > 1) {
    issues.push(say.clusterAsHosts(keyAt("cluster"), cluster));
    return [];
  }
  const subject = convertSubject(entry, "flannelBackend");
  if (subject === null || flannelBackend === undefined) return [];
  return [{ kind: "backend", ...subject, backend: flannelBackend }];
}

/** Such an entry has `cluster` and one action, and no other key but that action's option. */
function convertSubject(
  { document, issues, keyAt, valueAt }: ParsedEntry,
  action: "flannelBackend" | "nodeNetwork" | "vip",
  option?: keyof EntryDocument,
): { readonly cluster: string; readonly clusterSource: Source; readonly source: Source } | null {
  const { cluster } = document;
  for (const key of Object.keys(document).filter((each) => !["cluster", action, option].includes(each))) {
    issues.push(
      key === "hosts" && cluster === undefined
        ? say.hostsForCluster(keyAt(key), action)
        : say.misplaced(keyAt(key), key, `\`${action}\``),
    );
  }
  for (const key of ["cluster", action] as const)
    if (document[key] === undefined) issues.push(say.missingInEntry(keyAt(), key));
  return cluster === undefined ? null : { cluster, clusterSource: valueAt("cluster"), source: keyAt(action) };
}
