import type { Activation } from "#model/index.js";
import { formatIp, type Ip } from "#model/ip/index.js";
import { defineKubectl, RETRY } from "./kubectl.js";
import { runScript } from "./scripts.js";
import { restartServer } from "./servers.js";

/** A DNS server of a host, and the one that takes its place. */
export interface ServerSwap {
  readonly old: Ip;
  readonly next: Ip;
}

/** Gives the running resolver other servers, and leaves the network and its files alone. */
export function swapServers(swaps: readonly ServerSwap[]): Activation {
  const run = (verb: string): string => runResolverScript(verb, swaps);
  return {
    tool: "resolved",
    variant: "resolver-swap",
    save: run("save"),
    activate: run("replace"),
    undo: run("restore"),
  };
}

/** Goes with a later reload of the network files. Its undo keeps the new servers, because the old ones are gone by then. */
export function releaseServers(swaps: readonly ServerSwap[]): Activation {
  const run = (verb: string): string => runResolverScript(verb, swaps);
  return {
    tool: "resolved",
    variant: "resolver-release",
    save: run("save"),
    activate: run("release"),
    undo: run("replace"),
  };
}

function runResolverScript(verb: string, swaps: readonly ServerSwap[]): string {
  return runScript("resolver", verb, ...swaps.map(({ old, next }) => `${formatIp(old)}=${formatIp(next)}`));
}

/** Pi-hole's daemon is a dnsmasq too. */
const DNSMASQ_UNITS = ["dnsmasq", "pihole-FTL"];

/** dnsmasq reads its config files, and with `bind-interfaces` the host's addresses, only when it starts. */
export const RESTART_DNSMASQ = restartServer("dnsmasq", { units: DNSMASQ_UNITS });

const REREAD_HOSTS = `for u in ${DNSMASQ_UNITS.join(" ")}; do if systemctl -q is-active $u 2>/dev/null; then systemctl kill -s HUP $u; fi; done`;

/** /etc/hosts. Each lookup reads it, but dnsmasq answers from a copy until it gets SIGHUP. */
export const HOSTS_FILE: Activation = {
  tool: "resolved",
  variant: "hosts-file",
  activate: REREAD_HOSTS,
  undo: REREAD_HOSTS,
};

/**
 * A pod copies its node's DNS servers when it is created, and CoreDNS forwards to those. So it restarts after the nodes have changed,
 * in both directions: `back` belongs in a step before theirs.
 */
export function restartCoreDns(
  kubectl: string,
  deployment: string,
): Readonly<Record<"there" | "back", Activation>> {
  const it = `-n kube-system deployment/${deployment}`;
  const define = `${defineKubectl(kubectl)}; ${RETRY}`;
  const restart = `${define}; [ ! -s "$SAVED/found" ] || { retry k rollout restart ${it} && ${kubectl} rollout status ${it} --timeout=${ROLLOUT_SECONDS}s; }`;
  const save = `${define}; ! k version --client >/dev/null 2>&1 || k get ${it} --ignore-not-found -o name >"$SAVED/found"`;
  const waits = ": it restarts after the nodes have changed";
  return {
    there: { tool: "kubectl", variant: "coredns-restart", save, activate: restart, undo: waits },
    back: { tool: "kubectl", variant: "coredns-restart-on-rollback", save, activate: waits, undo: restart },
  };
}

const ROLLOUT_SECONDS = 240;
