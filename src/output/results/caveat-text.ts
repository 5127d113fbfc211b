import type { Caveat } from "#plan/file/index.js";

/** The title of the list of caveats. */
export const CAVEATS_ARE = "Caveats";

/** How bad it is to overlook a caveat, the worst first. */
const HARMS = ["loss", "exposure", "unchecked", "pause", "chore", "remark"] as const;

const HARM_OF: Readonly<Record<Caveat["kind"], (typeof HARMS)[number]>> = {
  quorum: "loss",
  "cut-off": "loss",
  loss: "loss",
  freed: "loss",
  "failed-starts": "loss",
  "api-away": "loss",
  "policy-gap": "exposure",
  "no-spare": "exposure",
  ha: "exposure",
  "quorum-moves": "exposure",
  "way-back": "exposure",
  backend: "exposure",
  owner: "exposure",
  rules: "exposure",
  pins: "unchecked",
  "source-address": "unchecked",
  measured: "unchecked",
  unmodelled: "unchecked",
  setting: "unchecked",
  restart: "unchecked",
  outside: "unchecked",
  distribution: "unchecked",
  datastore: "unchecked",
  "packet-filter": "unchecked",
  "partly-read": "unchecked",
  lease: "unchecked",
  ipv6: "unchecked",
  request: "unchecked",
  mtu: "unchecked",
  "pod-gap": "pause",
  dns: "chore",
  "known-setting": "chore",
  hosts: "chore",
  "by-hand": "chore",
  "runbook-only": "chore",
  unsupported: "remark",
  "unused-route": "remark",
};

/**
 * The caveats of a plan, the most harmful first. Interruptions, manual steps and a refusal by `apply` are shown elsewhere.
 * For a plan file that predates caveats, says what was not checked at the time.
 */
export function caveatLines({ caveats }: { readonly caveats?: readonly Caveat[] }): readonly string[] {
  if (caveats === undefined)
    return [
      "Firewalls were not checked, because an older version made this plan. Run `pointsman plan` again.",
    ];
  return caveats
    .filter((each) => each.kind !== "by-hand" && each.kind !== "runbook-only" && !isInterruption(each))
    .toSorted((one, other) => rankOf(one) - rankOf(other))
    .map(({ message }) => message);
}

/** Whether a caveat only gives the reason for a part of the line `Not covered`, and asks nothing of the operator. */
export function onlyExplains({ kind, notCovered }: Caveat): boolean {
  return notCovered !== undefined && (kind === "partly-read" || kind === "ipv6");
}

/** Whether the verdict has a caveat on its line `Interrupts`. */
export function isInterruption({ kind }: Caveat): boolean {
  return kind === "api-away" || kind === "pod-gap";
}

/** A hard-coded address that was found will break, whereas one that nobody looked for only may. */
function rankOf({ kind, isRemark, pins }: Caveat): number {
  if (isRemark) return HARMS.indexOf("remark");
  return HARMS.indexOf(pins === undefined ? HARM_OF[kind] : "loss");
}
