import type { PreflightRule } from "./check.js";
import { askAll, changedHostsThat, commandsOf, failed, nameOf } from "./finding.js";
import { say } from "./messages.js";

/**
 * No Proxmox host has a network file staged: pvenetcommit.service puts it in place at the next boot.
 *
 * @preflight `interfaces-new`: Proxmox VE has no pending network changes (`pending-changes:HOST`).
 */
export const interfacesNew: PreflightRule = {
  name: "interfaces-new",
  appliesTo: ["proved", "guarded", "rollback"],
  look: (context) =>
    askAll(context, {
      hosts: changedHostsThat(context, ({ os }) => os === "proxmox"),
      script: "if [ -e /etc/network/interfaces.new ]; then echo staged; else echo none; fi",
      what: "/etc/network",
      neededBy: "interfaces-new",
      kind: "is a Proxmox host",
      well: say.noStaged,
      judge: ({ stdout }, host) =>
        stdout.trim() === "staged"
          ? [failed(say.staged, say.stagedHint, nameOf("pending-changes", host))]
          : [],
    }),
};

/**
 * @preflight `uci-changes`: OpenWrt has no uncommitted settings, which the run would commit too
 * (`pending-changes:HOST`).
 */
export const uciChanges: PreflightRule = {
  name: "uci-changes",
  appliesTo: ["proved", "guarded", "rollback"],
  look: (context) =>
    askAll(context, {
      hosts: changedHostsThat(context, ({ os }) => os === "openwrt"),
      script: "command -v uci >/dev/null 2>&1 || { echo no-uci; exit 0; }; echo uci; uci changes",
      what: "the uncommitted uci settings",
      neededBy: "uci-changes",
      kind: "is an OpenWrt host",
      well: say.uci,
      judge: ({ stdout }, host) => {
        const [head, ...changes] = stdout.trim().split("\n");
        if (head !== "uci") return [failed(say.noUci, "", nameOf("missing-tool", host, "uci"))];
        return changes.length === 0
          ? []
          : [failed(say.uciChanges(changes.length), say.uciHint, nameOf("pending-changes", host))];
      },
    }),
};

/** Only Debian's ifupdown leaves bonds and bridges to the hooks of other packages. */
const IFUP_SCRIPT = `command -v ifup || ls /sbin/ifup /usr/sbin/ifup 2>/dev/null || { echo none; exit 0; }
if command -v ifreload || [ -d /usr/libexec/ifupdown-ng ] || [ ! -e /etc/debian_version ]; then exit 0; fi
[ -e /etc/network/if-pre-up.d/ifenslave ] || echo no-bond
[ -e /etc/network/if-pre-up.d/bridge ] || echo no-bridge`;

/**
 * Each ifupdown host that changes its files has a program that reads them: ifupdown2, or the older one. Neither is started by a change.
 *
 * @preflight `ifupdown2`: ifupdown or ifupdown2 is installed, and can create a new bond or bridge at boot
 * (`missing-tool:HOST:PACKAGE`).
 */
export const ifupdown2: PreflightRule = {
  name: "ifupdown2",
  // Without ifupdown, the files that a rollback replaces are not read either.
  appliesTo: ["proved", "guarded"],
  look: (context) => {
    const isAsked = context.program.policy.persist === "on-confirm";
    const hosts = changedHostsThat(context, ({ configuration }) =>
      configuration.some(({ dialect }) => dialect === "ifupdown"),
    );
    return askAll(context, {
      hosts: isAsked || hosts === null ? hosts : [],
      script: IFUP_SCRIPT,
      what: "whether ifupdown is installed",
      neededBy: "ifupdown2",
      kind: "gets new ifupdown files",
      well: say.ifupdown,
      judge: ({ stdout }, host) => {
        if (stdout.trim() === "none")
          return [failed(say.noIfupdown, say.ifupdownHint, nameOf("missing-tool", host, "ifupdown"))];
        const made = commandsOf(context, host).flatMap((words) =>
          words[2] === "add" ? words[words.indexOf("type") + 1] : [],
        );
        return Object.entries({ bond: "ifenslave", bridge: "bridge-utils" })
          .filter(([kind]) => made.includes(kind) && stdout.split("\n").includes(`no-${kind}`))
          .map(([kind, name]) =>
            failed(say.noHelper(kind), say.helperHint(name), nameOf("missing-tool", host, name)),
          );
      },
    });
  },
};
