import type { Activation } from "#model/index.js";
import type { BalancerObject } from "#model/pools/index.js";
import { shellCommand, shellQuote } from "#model/text/index.js";
import { defineKubectl, RETRY } from "./kubectl.js";
import { fail, inTurn } from "./shell-lines.js";

/** A kube-vip whose address for the control plane changes. */
export interface KubeVipMove {
  readonly from: string;
  readonly to: string;
  readonly kubectl: string;
  /** null: each server has a static pod. */
  readonly daemonSet: Pick<BalancerObject, "name" | "namespace"> | null;
}

const MANIFESTS = "/etc/kubernetes/manifests";
const [OLD, NEW, VARIABLES] = ['"$SAVED/old"', '"$SAVED/new"', '"$SAVED/env"'];

/**
 * One kube-vip has one address for the control plane, so the new address gets a copy with its own Lease. Services and ports stay with the
 * original: up to v0.8, kube-vip exits if its metrics port is taken (cmd/kube-vip.go).
 */
export function copyKubeVip(move: KubeVipMove): Activation {
  const { to, daemonSet } = move;
  const name = `kube-vip-${to.replace(/:$/, ":0").replace(/[.:]/g, "-")}`;
  const namespace = daemonSet?.namespace ?? "kube-system";
  const labels = { "app.kubernetes.io/name": name };
  const pods = { "/spec/selector": { matchLabels: labels }, "/spec/template/metadata": { labels } };
  const patch = Object.entries({ "/metadata": { name, namespace }, ...(daemonSet && pods) }).map(
    ([path, value]) => ({ op: "add", path, value }),
  );
  const variables = `address=${to} vip_leasename=${name} svc_enable=false prometheus_server=127.0.0.1:0 vip_address- health_check_port-`;
  const template = `[${removePorts(daemonSet === null ? "/spec" : "/spec/template/spec")}${JSON.stringify(patch).slice(1)}`;
  const render = inTurn(
    `patch=$(k set env --local -f ${OLD} -o ${shellQuote(`go-template=${template}`)} ${variables})`,
    `k set env --local -f ${OLD} -o json ${variables} | k patch --local -f - -o yaml --type json -p "$patch" >${NEW}`,
  );
  const path = `${MANIFESTS}/${name}.yaml`;
  if (daemonSet === null)
    return withOriginal(move, "kube-vip-copy", {
      save: inTurn(render, `{ [ ! -e ${path} ] || ${fail(`${path} exists already`)}; }`),
      activate: install(NEW, path),
      undo: inTurn(`rm -f ${path}`, awaitGone(to), flush(to)),
    });
  return withOriginal(move, "kube-vip-copy", {
    save: inTurn(render, `k create -f ${NEW} --dry-run=server`),
    activate: `k create -f ${NEW}`,
    undo: `retry k delete -f ${NEW} --ignore-not-found`,
  });
}

/**
 * A Go template that prints operations of a JSON patch, each with a comma. On the host's network a declared port is reserved, so the copy
 * would not be admitted beside the original. A probe would ask the original, and fail once that has gone.
 */
function removePorts(podSpec: string): string {
  const keys = '"ports" "livenessProbe" "readinessProbe" "startupProbe"';
  const remove = `{"op":"remove","path":"${podSpec}/containers/{{$index}}/{{$key}}"},`;
  return `{{range $index, $container := ${podSpec.replaceAll("/", ".")}.containers}}{{range $key, $value := $container}}{{if eq $key ${keys}}}${remove}{{end}}{{end}}{{end}}`;
}

/** Removes the original, unless it announces Services too. Then it only gives up the control plane. */
export function retireKubeVip(move: KubeVipMove): Activation {
  const { from, daemonSet } = move;
  const hasServices = isSet("svc_enable");
  const variables = "cp_enable=false address- vip_address-";
  const path = '"$(cat "$SAVED/path")"';
  if (daemonSet === null)
    return withOriginal(move, "kube-vip-retire", {
      save: `k set env --local -f ${OLD} -o yaml ${variables} >${NEW}`,
      activate: inTurn(
        `if ${hasServices}; then ${replace(NEW, path, "cp_enable=false")}; else rm ${path} && ${awaitGone(from)}; fi`,
        flush(from),
      ),
      undo: replace(OLD, path, `(vip_)?address=${from}`),
    });
  const it = nameDaemonSet(daemonSet);
  const restore = `k set env ${it} $(grep -E '^(cp_enable|(vip_)?address)=' ${VARIABLES})`;
  return withOriginal(move, "kube-vip-retire", {
    save: "",
    activate: `if ${hasServices}; then k set env ${it} ${variables}; else k delete ${it}; fi`,
    undo: `back() { ${restore} || k create -f ${OLD}; }; retry back`,
  });
}

/**
 * First saves the original and its variables, which stay on the host. Two kube-vips cannot share a BGP session, and one that preserves
 * its address leaves it behind when it stops (pkg/cluster, `cleanupVIPs`).
 */
function withOriginal(
  { from, kubectl, daemonSet }: KubeVipMove,
  variant: "kube-vip-copy" | "kube-vip-retire",
  { save, activate, undo }: Readonly<Record<"save" | "activate" | "undo", string>>,
): Activation {
  const read =
    daemonSet === null
      ? `grep -lwF ${from} /dev/null $(grep -l cp_enable ${MANIFESTS}/*) >"$SAVED/path" && cp -p "$(cat "$SAVED/path")" ${OLD}`
      : `k get ${nameDaemonSet(daemonSet)} -o json >${OLD}`;
  const found = inTurn(
    read,
    `k set env --local -f ${OLD} --list >${VARIABLES}`,
    `grep -qxE '(vip_)?address=${from}' ${VARIABLES}`,
  );
  const isPlain = `${isSet("vip_arp")} && ! ${isSet("(bgp_enable|vip_preserve_on_leadership_loss)")}`;
  const checks = [
    `{ ${found} || ${fail(`expected one kube-vip with the address ${from}`)}; }`,
    `{ ${isPlain} || ${fail("kube-vip must use ARP, and not preserve its address: use vipHolder: other")}; }`,
  ];
  const define = defineKubectl(kubectl);
  return {
    tool: "kubectl",
    variant,
    save: `umask 077; ${define}; ${inTurn(...checks, save)}`,
    activate: daemonSet === null ? activate : `${define}; ${activate}`,
    undo: daemonSet === null ? undo : `${define}; ${RETRY}; ${undo}`,
  };
}

/** As Go's `strconv.ParseBool` reads it. */
function isSet(variable: string): string {
  return `grep -qixE '${variable}=(1|t|true)' ${VARIABLES}`;
}

function nameDaemonSet({ name, namespace }: NonNullable<KubeVipMove["daemonSet"]>): string {
  return shellCommand([`daemonset/${name}`, "-n", namespace]);
}

/** The kubelet ignores a file that starts with a dot, so it never reads half of one. */
function install(file: string, path: string): string {
  return `cp -p ${file} ${MANIFESTS}/.kube-vip && mv ${MANIFESTS}/.kube-vip ${path}`;
}

/**
 * The kubelet stops a changed static pod at once, but starts the new one 10 to 15 s later (pkg/kubelet/pod_workers.go). If the next server
 * did not wait for that, none would be left to hold the Services. A rollback at boot comes before the kubelet.
 */
function replace(file: string, path: string, variable: string): string {
  const environments = "$(grep -lsx kube-vip /proc/[0-9]*/comm | sed s/comm/environ/)";
  const runs = `grep -qszxE '${variable}' /dev/null ${environments}`;
  return inTurn(install(file, path), awaitTrue(`${runs} || ! systemctl -q is-active kubelet`));
}

function awaitGone(address: string): string {
  return awaitTrue(`[ -z "$(ip -o addr show to ${address})" ]`);
}

/** Goes on after 40 s. The gate tests the result. */
function awaitTrue(test: string): string {
  return `for i in $(seq 40); do ${test} && break; sleep 1; done`;
}

/** kube-vip deletes its address when it stops, unless it is killed. */
function flush(address: string): string {
  return `ip addr flush to ${address}`;
}
