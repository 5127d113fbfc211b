/**
 * The places outside a host's network configuration that name addresses or interfaces, and `pins.json`, which stores the findings.
 *
 * For: which files and objects are scanned, how their addresses are found, the pools of load balancers, the settings of pod networks, and the files in a
 * host's snapshot.
 * Not for: the script that scans a host (`hosts/discover`), or which of the addresses a change removes (`edit/pins`).
 * Law: only addresses, names of interfaces and keys from a fixed list are kept from a text; no text makes a reader throw.
 */

export {
  ADDRESS_ANNOTATIONS,
  KUBE_VIP_KEY,
  KUBE_VIP_VARIABLES,
  PEER_KEYS,
  POOL_ANNOTATIONS,
  POOLS_FILE,
} from "./balancer-kinds.js";
export { FILE_SOURCES, type FileSource, kindOfKey, mayHold, OTHER_FILES, sourceOfPath } from "./files.js";
export { applyMergePatch, findMergePatch, hasFields, listAt, textAt, valueAt } from "./json-values.js";
export {
  type NamingLine,
  PIN_KINDS,
  PINS_FILE,
  type PinKind,
  parseScan,
  renderScan,
  type Scan,
  type ScannedPlace,
  type Scans,
  scanJsonSchema,
  type UnreadPlace,
} from "./look.js";
export { MANIFEST_NAME, readManifestTree } from "./manifest-tree.js";
export { findDamagedDocuments, findEndpointPorts, readManifest, splitDocuments } from "./manifests.js";
export { moveAddress, moveManifests, moveObject, withoutBalancers } from "./move-addresses.js";
export { FILE_NAMINGS, HOST_SOURCES, NAMING_BASES, sourceOfNamed } from "./named-files.js";
export { type ListedNode, NODES_FILE, nodesSchema } from "./nodes.js";
export { kindOfObject, OBJECT_RESOURCES, OBJECT_SYNTAX } from "./objects.js";
export {
  POD_NETWORK_FILE,
  POD_NETWORK_OBJECTS,
  type PodNetworkSettings,
  readPodNetworkSettings,
} from "./pod-network-settings.js";
export { findPodNetworkSetups, findUnreadSettings } from "./pod-network-setups.js";
export { findBalancers, replaceRanges } from "./pools.js";
export {
  type AddressNaming,
  isMtu,
  isPort,
  LINK_PATTERNS,
  MAX_CONTEXT,
  MOUNT_PATTERNS,
  namesLink,
  PATTERNS,
  type Syntax,
  scanText,
} from "./scan.js";
export { findScannedInstances, parseVrrpInstances } from "./vrrp-instances.js";
