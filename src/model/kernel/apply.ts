import { isIPv6 } from "#model/ip/index.js";
import { EMPTY_IPV6 } from "../family-view.js";
import type { Host } from "../host.js";
import { linkOf } from "../link-lookup.js";
import { type CutoverOperation, type EtcdOperation, type Operation, readdOperations } from "../operation.js";
import { err, ok, type Result } from "../result.js";
import { addAddress, deleteAddress } from "./addresses.js";
import { setAttribute } from "./attributes.js";
import { setMaster } from "./bridge.js";
import { addVlans, deleteVlans } from "./bridge-vlans.js";
import { isOfCutover, leaveCutover, markCutover } from "./cutover.js";
import { addressesOn, type Draft, draftOf, draftWith, hostOf } from "./draft.js";
import { isOfEtcd, moveMember, restartMember } from "./etcd-member.js";
import { appendFdbEntry, deleteFdbEntry, flushFdb } from "./fdb.js";
import { insertRoute } from "./fib-table.js";
import { followLink, startLink } from "./ipv6-links.js";
import { setLinkDown, setLinkUp } from "./link-state.js";
import { addLink, deleteLink, setMac, setMtu } from "./links.js";
import { refuse } from "./messages.js";
import { letOwnerAct } from "./owner-acts.js";
import type { Refusal } from "./refusal.js";
import { addRule } from "./rules.js";
import { changeStack, NET_IPV4, NET_IPV6 } from "./stack.js";

/**
 * Applies one operation as the Linux kernel would. Returns the new host, sharing all that did not change, or the refusal with the
 * message that `ip` prints. The given host is never changed. Compared with a real kernel by test/lab-operations.
 */
export function applyOperation(host: Host, operation: Operation): Result<Host, Refusal> {
  if (isOfEtcd(operation)) return moveMember(host, operation);
  if (isOfCutover(operation)) return markCutover(host, operation);
  if (operation.kind === "owner-acts") {
    const moved = operation.etcdPeer === undefined ? ok(host) : restartMember(host, operation.etcdPeer);
    return moved.ok ? letOwnerAct(leaveCutover(moved.value), operation) : moved;
  }
  const draft = draftOf(host);
  const refusal = carryOut(draft, operation);
  return refusal === null ? ok(dropFlushedOverlay(hostOf(draft))) : err(refusal);
}

/** The host after an operation, or as it was if the kernel refuses. */
export function tryOperation(host: Host, operation: Operation): Host {
  const applied = applyOperation(host, operation);
  return applied.ok ? applied.value : host;
}

/** Changes a draft by one operation of the kernel, or gives its refusal. */
export function carryOut(
  draft: Draft,
  operation: Exclude<Operation, EtcdOperation | CutoverOperation | { kind: "owner-acts" }>,
): Refusal | null {
  switch (operation.kind) {
    case "link-add":
    case "link-delete":
    case "link-up":
    case "link-down":
    case "link-mtu":
    case "link-mac":
    case "link-master":
    case "link-set": {
      const refusal = changeLinks(draft, operation);
      for (const event of draft.linkEvents.splice(0)) followLink(ipv6Of(draft), event);
      return refusal;
    }
    case "address-last":
      return putAddressLast(draft, operation);
    case "fdb-append":
      return appendFdbEntry(draft, operation.entry);
    case "fdb-delete":
      return deleteFdbEntry(draft, operation.entry);
    case "fdb-flush":
      return flushFdb(draft, operation.link);
    case "bridge-vlan-add":
      return addVlans(draft, operation);
    case "bridge-vlan-delete":
      return deleteVlans(draft, operation);
    case "ipv6":
      return changeStack(ipv6Of(draft), operation.operation, NET_IPV6);
    default:
      return draft.host.isIpv6View
        ? changeStack(ipv6Of(draft), operation, NET_IPV6)
        : changeStack(draft, operation, NET_IPV4);
  }
}

/** The host with the IPv6 that the kernel sets up by itself, unless its IPv6 is known. The first IPv6 operation does the same. */
export function startIpv6(host: Host): Host {
  const draft = draftOf(host);
  ipv6Of(draft);
  return hostOf(draft);
}

function ipv6Of(draft: Draft): Draft {
  if (draft.ipv6 !== null) return draft.ipv6;
  draft.ipv6 = draftWith(draft, EMPTY_IPV6);
  for (const rule of draft.rules) if (rule.action.kind === "l3mdev") addRule(draft.ipv6, rule);
  for (const link of draft.links.list) startLink(draft.ipv6, link);
  return draft.ipv6;
}

function changeLinks(
  draft: Draft,
  operation: Extract<Operation, { kind: `link-${string}` }>,
): Refusal | null {
  switch (operation.kind) {
    case "link-add":
      return addLink(draft, operation.link);
    case "link-delete":
      return deleteLink(draft, operation.link);
    case "link-up":
      return setLinkUp(draft, operation.link);
    case "link-down":
      return setLinkDown(draft, operation.link);
    case "link-mtu":
      return setMtu(draft, operation.link, operation.mtu);
    case "link-mac":
      return setMac(draft, operation.link, operation.mac);
    case "link-master":
      return setMaster(draft, operation.link, operation.master);
    case "link-set":
      return setAttribute(draft, operation);
  }
}

/** The host after each of the operations, or null if the kernel refuses one. */
export function applyAll(start: Host, operations: readonly Operation[]): readonly Host[] | null {
  const stages: Host[] = [];
  for (const operation of operations) {
    const next = applyOperation(stages.at(-1) ?? start, operation);
    if (!next.ok) return null;
    stages.push(next.value);
  }
  return stages;
}

/** The routes of a link go when it goes down or away, or loses its last address (net/ipv4/fib_frontend.c, fib_disable_ip): flannel's too. */
function dropFlushedOverlay(host: Host): Host {
  if (host.overlay === undefined) return host;
  const { overlay, ...rest } = host;
  const isRouting =
    linkOf(host, overlay.link)?.isUp === true && host.addresses.some(({ link }) => link === overlay.link);
  return isRouting ? host : rest;
}

/**
 * Deletes an address, adds it again and puts back the routes that went with it (`ip -batch`). The kernel keeps addresses in the order in
 * which they came, and some software takes the first.
 */
function putAddressLast(
  draft: Draft,
  { address, routes }: Extract<Operation, { readonly kind: "address-last" }>,
): Refusal | null {
  if (isIPv6(address.ip))
    return readdOperations(address, routes).reduce<Refusal | null>(
      (refused, step) => refused ?? changeStack(ipv6Of(draft), step, NET_IPV6),
      null,
    );
  const others = addressesOn(draft, address.link).length - 1;
  const refusal = deleteAddress(draft, address);
  if (refusal !== null) return refusal;
  if (addressesOn(draft, address.link).length < others) return refuse.takesOthersAlong();
  return routes.reduce<Refusal | null>(
    (refused, route) => refused ?? insertRoute(draft, route, "append"),
    addAddress(draft, address),
  );
}
