import { ADDRESS_ANNOTATIONS, findMergePatch, hasFields, valueAt } from "#formats/pins/index.js";
import type { Activation } from "#model/index.js";
import { bitsOf } from "#model/ip/index.js";
import { type AddressRange, type BalancerObject, nameObject } from "#model/pools/index.js";
import { shellCommand, shellQuote } from "#model/text/index.js";
import { fail, inTurn } from "./shell-lines.js";

/** The content of an object before and after a change; null if it does not exist then. */
export interface ObjectChange {
  readonly object: BalancerObject;
  readonly from: BalancerObject["content"] | null;
  readonly to: BalancerObject["content"] | null;
}

type Lines = Readonly<Record<"save" | "activate" | "undo", string>>;

/** Waits for a controller, or for an API server that is starting. */
export const RETRY =
  'retry() { for i in $(seq 25); do "$@" >/dev/null 2>&1 && return; sleep 1; done; "$@"; }';

/** Defines `k`. sudo may have left its directory out. */
export function defineKubectl(kubectl: string): string {
  return `unset KUBECONFIG; PATH=$PATH:/usr/local/bin:/opt/bin; k() { ${kubectl} --request-timeout=10s "$@"; }`;
}

/** Changes objects in this order, and waits until no Service has one of the `lost` addresses any more. */
export function changeObjects(
  kubectl: string,
  changes: readonly ObjectChange[],
  lost: readonly AddressRange[],
): Activation {
  const lines = changes.map((change, index) => linesOf(change, `"$SAVED/${index}"`));
  const all = (when: keyof Lines): readonly string[] => lines.map((each) => each[when]);
  const own = {
    save: inTurn(...all("save")),
    activate: inTurn(...all("activate")),
    undo: inTurn(...all("undo").toReversed()),
  };
  const { save, activate, undo } = lost.length === 0 ? own : withServices(own, changes, lost);
  const define = defineKubectl(kubectl);
  return {
    tool: "kubectl",
    save: `${define}; ${save}`,
    activate: `${define}; ${lost.length === 0 ? "" : `${RETRY}; `}${activate}`,
    undo: `${define}; ${RETRY}; retry k get --raw /readyz; ${undo}`,
  };
}

function linesOf({ object, from, to }: ObjectChange, file: string): Lines {
  const { apiVersion, kind, name, namespace, role } = object;
  const group = apiVersion.includes("/") ? `.${apiVersion.split("/")[0]}` : "";
  const it = shellCommand([
    `${kind.toLowerCase()}${group}/${name}`,
    ...(namespace === "" ? [] : ["-n", namespace]),
  ]);
  const stale = fail(`${kind} ${name} is not as the plan expects: run pointsman collect, and plan again`);
  if (from === null) {
    const whole = {
      apiVersion,
      kind,
      ...to,
      metadata: { name, namespace, labels: valueAt(to, "metadata", "labels") },
    };
    const create = `printf %s ${json(whole)} | k create -f -`;
    return {
      save: `${create} --dry-run=server`,
      activate: create,
      undo: `k delete ${it} --ignore-not-found`,
    };
  }
  if (to === null)
    return {
      save: `k get ${it} -o json >${file}`,
      activate: `k delete ${it}`,
      undo: `{ k get ${it} || k create -f ${file}; }`,
    };
  if (role === "legacy-config") return replaceLegacyPools({ object, from, to }, { it, file, stale });
  const [there, back] = [findMergePatch(from, to), findMergePatch(to, from)];
  return {
    save: `{ k patch ${it} --dry-run=server --type json -p ${json(listTests(back, ""))} || ${stale}; }`,
    activate: `k patch ${it} --type merge -p ${json(there)}`,
    undo: `k patch ${it} --type merge -p ${json(back)}`,
  };
}

function json(value: unknown): string {
  return shellQuote(JSON.stringify(value));
}

/** A JSON patch that fails unless the object has the values that the rollback would write (RFC 6902). */
function listTests(value: unknown, path: string): readonly object[] {
  if (!hasFields(value)) return value === null ? [] : [{ op: "test", path, value }];
  return Object.entries(value).flatMap(([key, each]) =>
    listTests(each, `${path}/${key.replaceAll("~", "~0").replaceAll("/", "~1")}`),
  );
}

/**
 * The same text has the passwords of BGP peers, so it is edited on the server. These versions of MetalLB reject a config that takes an
 * address from a Service, until they restart (internal/allocator, SetPools).
 */
function replaceLegacyPools(
  { object, from, to }: ObjectChange,
  { it, file, stale }: Readonly<Record<"it" | "file" | "stale", string>>,
): Lines {
  const there = `-n ${object.namespace}`;
  const write = (path: string): string =>
    inTurn(
      `k create configmap ${object.name} ${there} --from-file=config=${path} --dry-run=client -o json | k patch ${it} --patch-file /dev/stdin`,
      `for each in $(k get deployments,daemonsets ${there} -o name | grep -E '(/|metallb-)(controller|speaker)$'); do k rollout restart ${there} $each; done`,
    );
  const known = JSON.stringify(from).match(/\d+(?:\.\d+){3}/g) ?? [];
  return {
    save: inTurn(
      `(umask 077 && k get ${it} -o 'jsonpath={.data.config}' >${file} && awk '/^[^-# \\r]/ { pools = /^address-pools:/ } !pools' ${file} >${file}.new)`,
      `for each in ${known.join(" ")}; do grep -qwF $each ${file} || ${stale}; done`,
    ),
    activate: inTurn(
      `printf 'address-pools: %s\\n' ${json(to?.["address-pools"] ?? [])} >>${file}.new`,
      write(`${file}.new`),
    ),
    undo: write(file),
  };
}

/** Each Service that loses its address: namespace, name, addresses, and the addresses that it requests. */
const MOVED = '"$SAVED/moved"';

/**
 * A controller hands out free addresses in any order, so after a plain rollback two Services could have each other's. They request
 * their old addresses until they have them. That field takes only one, so dual-stack Services are left to the controller.
 */
function withServices(own: Lines, changes: readonly ObjectChange[], lost: readonly AddressRange[]): Lines {
  const list = (...more: readonly string[]): string =>
    `k get services -A --no-headers -o 'custom-columns=${["metadata.namespace", "metadata.name", "status.loadBalancer.ingress[*].ip", ...more].map((path) => `:.${path}`)}' >"$SAVED/now"`;
  const requests = ADDRESS_ANNOTATIONS.map((key) => `metadata.annotations.${key.replaceAll(".", "\\.")}`);
  const isLost = lost.map(({ first, last }) => `n >= ${bitsOf(first)} && n <= ${bitsOf(last)}`).join(" || ");
  const select = `match($3, /[0-9]+[.][0-9.]+/) { split(substr($3, RSTART, RLENGTH), o, "."); n = ((o[1] * 256 + o[2]) * 256 + o[3]) * 256 + o[4]; gsub(/<none>/, ""); if (${isLost}) print }`;
  const edited = changes
    .flatMap(({ object }) => (object.role === "service" ? ` && $1 "/" $2 != "${nameObject(object)}"` : []))
    .join("");
  const report = (fault: string): string =>
    `{ print "Service " $1 "/" $2 " ${fault}"; failed = 1 } END { exit failed }`;
  const settled = (unless: string, fault: string): string =>
    `settled() { ${list()} && awk 'FILENAME ~ /moved$/ { old[$1, $2] = $3; next } ($1, $2) in old && (${unless}) ${report(fault)}' ${MOVED} "$SAVED/now"; }`;
  const request = `request() { awk 'NF == 3 && !/,/' ${MOVED} | while read -r space name ip; do k patch service/$name -n $space -p '{"spec":{"loadBalancerIP":"'\${1:+$ip}'"}}'; done; }`;
  return {
    save: inTurn(
      own.save,
      list("spec.loadBalancerIP", ...requests),
      `awk '${select}' "$SAVED/now" >${MOVED}`,
      `awk 'NF > 3${edited} ${report("requests an address that leaves its pool")}' ${MOVED}`,
    ),
    activate: `${settled('$3 == old[$1, $2] || $3 == "<none>"', "got no new address")}; ${inTurn(own.activate, "retry settled")}`,
    undo: `${settled("$3 != old[$1, $2] && !/,/", "lacks its old address")}; ${request}; request old; ${inTurn(own.undo, "retry settled")}; code=$?; request; exit $code`,
  };
}
