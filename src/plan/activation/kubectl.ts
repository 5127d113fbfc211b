import { findMergePatch, hasFields, textAt, valueAt } from "#formats/pins/index.js";
import type { Activation } from "#model/index.js";
import { findIps } from "#model/ip/index.js";
import type { BalancerObject, ServiceMoves } from "#model/pools/index.js";
import { shellCommand, shellQuote } from "#model/text/index.js";
import { type KubectlLines, steerServices } from "./service-addresses.js";
import { fail, inTurn } from "./shell-lines.js";

/** The content of an object before and after a change; null if it does not exist then. */
export interface ObjectChange {
  readonly object: BalancerObject;
  readonly from: BalancerObject["content"] | null;
  readonly to: BalancerObject["content"] | null;
}

/** Waits for a controller, or for an API server or webhook that is starting. */
export const RETRY =
  'retry() { for i in $(seq 25); do "$@" >/dev/null 2>&1 && return; sleep 1; done; "$@"; }';

/** Defines `k`. sudo may have left its directory out. */
export function defineKubectl(kubectl: string): string {
  return `unset KUBECONFIG; PATH=$PATH:/usr/local/bin:/opt/bin; k() { ${kubectl} --request-timeout=10s "$@"; }`;
}

/** Changes objects in this order, and waits until the Services have their addresses. */
export function changeObjects(
  kubectl: string,
  changes: readonly ObjectChange[],
  moves: ServiceMoves,
): Activation {
  const lines = changes.map((change, index) => linesOf(change, `"$SAVED/${index}"`));
  const all = (when: keyof KubectlLines): readonly string[] => lines.map((each) => each[when]);
  const own = {
    save: inTurn(...changes.map(needsSecret), ...all("save")),
    activate: inTurn(...all("activate")),
    undo: inTurn(...all("undo").toReversed()),
  };
  const { save, activate, undo } = steerServices(own, moves);
  const define = defineKubectl(kubectl);
  return {
    tool: "kubectl",
    variant: "change-objects",
    save: `${define}; ${save}`,
    activate: `${define}; ${activate === own.activate ? "" : `${RETRY}; `}${activate}`,
    undo: `${define}; ${RETRY}; retry k get --raw /readyz; ${undo}`,
  };
}

/** The objects that lose something. Applying a manifest again leaves alone what it never stated, such as a new key. */
export function listReplaced(
  changes: readonly ObjectChange[],
): Readonly<Record<"resource" | "namespace" | "name", string>>[] {
  return changes.flatMap(({ object, from, to }) =>
    from !== null && (to === null || listTests(findMergePatch(to, from), "").length > 0)
      ? { resource: resourceOf(object), namespace: object.namespace, name: object.name }
      : [],
  );
}

function resourceOf({ apiVersion, kind }: BalancerObject): string {
  return `${kind.toLowerCase()}${apiVersion.includes("/") ? `.${apiVersion.split("/")[0]}` : ""}`;
}

/** MetalLB's webhook accepts a peer whose Secret is missing, but then no new config is loaded (internal/config/validator.go). */
function needsSecret({ object, to }: ObjectChange): string {
  const name = textAt(to, "spec", "passwordSecret", "name");
  return name === "" ? "" : `k get ${shellCommand([`secret/${name}`, "-n", object.namespace])} -o name`;
}

function linesOf({ object, from, to }: ObjectChange, file: string): KubectlLines {
  const { apiVersion, kind, name, namespace, role } = object;
  const it = shellCommand([`${resourceOf(object)}/${name}`, ...(namespace === "" ? [] : ["-n", namespace])]);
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
      // A BGP peer may have a password.
      save: `(umask 077 && k get ${it} -o json >${file})`,
      activate: `k delete ${it}`,
      undo: `{ k get ${it} || k create -f ${file}; }`,
    };
  if (role === "legacy-config") return replaceLegacyPools({ object, from, to }, { it, file, stale });
  const [there, back] = [findMergePatch(from, to), findMergePatch(to, from)];
  const activate = `k patch ${it} --type merge -p ${json(there)}`;
  return {
    save: `{ k patch ${it} --dry-run=server --type json -p ${json(listTests(back, ""))} || ${stale}; } && ${activate} --dry-run=server`,
    activate,
    undo: `retry k patch ${it} --type merge -p ${json(back)}`,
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

/** The same text has the passwords of BGP peers, so it is edited on the server. */
function replaceLegacyPools(
  { object, from, to }: ObjectChange,
  { it, file, stale }: Readonly<Record<"it" | "file" | "stale", string>>,
): KubectlLines {
  const write = (path: string): string =>
    `k create configmap ${object.name} -n ${object.namespace} --from-file=config=${path} --dry-run=client -o json | k patch ${it} --patch-file /dev/stdin`;
  const known = findIps(JSON.stringify(from)).map(({ text }) => text);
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
