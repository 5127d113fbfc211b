import type { Host } from "#model/index.js";
import type { IPv4 } from "#model/ip/index.js";
import { parseJson, type Reading, readText } from "./reading.js";
import { etcdHealthSchema, etcdSchema } from "./schema.js";

/** Where the other members dial the etcd member of this host, as etcd.json has it; no file says nothing. */
export function readEtcdPeer(reading: Reading, folder: string): { readonly etcdPeer?: IPv4 } {
  const file = `${folder}/etcd.json`;
  const text = readText(reading, file);
  if (text === "missing" || text === null) return {};
  const peer = parseJson(reading, file, text, etcdSchema)?.peer;
  return peer === undefined ? {} : { etcdPeer: peer };
}

/** How that member fared, as etcd-health.json has it; no file says nothing. */
export function readEtcdHealth(reading: Reading, folder: string): Pick<Host, "etcdHealth"> {
  const file = `${folder}/etcd-health.json`;
  const text = readText(reading, file);
  if (text === "missing" || text === null) return {};
  const etcdHealth = parseJson(reading, file, text, etcdHealthSchema);
  return etcdHealth ? { etcdHealth } : {};
}
