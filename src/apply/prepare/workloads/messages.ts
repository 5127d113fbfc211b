import { quotedAnd } from "#model/text/index.js";

/** Why a probe of workloads has no result, and what the operator is told before a run. */
export const say = {
  noApi: "kubectl got no answer on the servers",
  noBalancer: "it has no address",
  gone: "the pods or the Service are gone",
  isolated: "a pod has ended, and a network policy may isolate the others",
  ofService: (address: string, name: string): string => `\`${address}\` of the Service \`${name}\``,
  noHolder: (what: string): string => `no host answers for ${what}`,
  holders: (what: string, holders: readonly string[]): string =>
    `${quotedAnd(holders)} ${holders.length === 2 ? "both" : "all"} answer for ${what}`,
  muteHolder: (what: string, holder: string): string =>
    `\`${holder}\` has ${what}, but does not answer ARP for it`,
  noRoute: (router: string, what: string): string => `\`${router}\` has no learnt route to ${what}`,
  noAddress: (name: string): string => `the Service \`${name}\` has no address`,
  noObserver: "too few hosts on its segment can send an ARP request for it",
  notServed: "the Service is gone, has no ready endpoint, or is announced in another way",
  measured: (kinds: readonly string[], missing: readonly string[]): string =>
    [
      ...(kinds.length === 0 ? [] : [`The gates cover ${kinds.join(", ")}.`]),
      ...(missing.length === 0
        ? []
        : [`Not covered by the gates, because no reliable probe was found: ${missing.join(", ")}.`]),
    ].join(" "),
} as const;
