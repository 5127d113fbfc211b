import { listRoutedWords } from "#formats/wg-quick/index.js";
import { type Activation, NODE_PROGRAMS, servicesOf } from "#model/index.js";
import { type ActivatedFile, changesMatches } from "./activated-file.js";
import { withoutNewWarnings } from "./logged-warnings.js";
import { runScript } from "./scripts.js";
import {
  fail,
  hasNoNewWarnings,
  inTurn,
  needs,
  needsRunning,
  resetFailed,
  restoreEnabled,
  saveUnit,
  saveWarnings,
  WAS_RUNNING,
  withLog,
} from "./shell-lines.js";

/** resolved cannot reload before systemd 256. Its warning about a bad server or domain names no file. */
export function resolved(files: readonly ActivatedFile[]): Activation {
  const unit = "systemd-resolved";
  const restart = `systemctl restart ${unit}`;
  const activation: Activation = {
    tool: "resolved",
    variant: "resolved-restart",
    save: needsRunning(unit),
    activate: restart,
    undo: `${resetFailed(unit)}; ${restart}`,
  };
  return withoutNewWarnings(activation, { unit, files, text: "Failed to add" });
}

/** /etc/resolv.conf. */
export const RESOLVER_FILES: Activation = {
  tool: "resolved",
  variant: "resolver-files",
  activate: ": each lookup reads the new file",
  undo: ": each lookup reads the old file",
};

/** The keys that wg-quick turns into addresses and commands. `wg syncconf` changes all others in place, but adds no routes. */
const WG_QUICK_KEYS = /^[ \t]*(Address|DNS|MTU|Table|(Pre|Post)(Up|Down))\b.*/gim;

/** One WireGuard interface. It must be taken down with the file that brought it up, so `$SAVED` has a copy of that. */
export function wgQuick(file: ActivatedFile): Activation {
  const { at, after } = file;
  const name = at.slice(at.lastIndexOf("/") + 1, -".conf".length);
  const unit = `wg-quick@${name}`;
  const copy = `cp -p ${at} "$SAVED"`;
  const stop = `wg-quick down "$SAVED/${name}.conf" 2>/dev/null; systemctl stop ${unit}; ${resetFailed(unit)}`;
  const start = `systemctl reload-or-restart ${unit}`;
  const [old, next] = [file.before, after].map((text) =>
    listRoutedWords(text ?? "")
      .toSorted()
      .join(),
  );
  const first = changesMatches(file, WG_QUICK_KEYS) || old !== next ? `${stop}; ` : "";
  const verb = after === null ? "disable" : "enable";
  const refusal = fail("with SaveConfig, wg-quick would overwrite the new file");
  return {
    tool: "wg-quick",
    variant: after === null || first !== "" ? "wg-restart" : "wg-reload",
    save: inTurn(
      needs("wg-quick"),
      saveUnit(unit),
      `if grep -qsi '^ *SaveConfig *= *true' ${at}; then ${refusal}; elif [ -e ${at} ]; then ${copy}; fi`,
    ),
    activate: after === null ? `${stop}; ! ip link show ${name}` : first + withLog(inTurn(copy, start), unit),
    undo: inTurn(
      `if ${WAS_RUNNING}; then ${first}${start}; else ${stop} || :; fi`,
      restoreEnabled(unit, verb),
    ),
    confirm: `systemctl ${verb} ${unit}`,
  };
}

/** The test also fails for what keepalived runs with, such as a long password. Line numbers may shift. */
const KEEPALIVED_WARNINGS = `{ keepalived --config-test 2>&1 || echo the test fails; } | sed 's/Line [0-9]*//'`;

/** A reload keeps the virtual addresses where they are. Removing the main file switches keepalived off. */
export function keepalived(files: readonly ActivatedFile[]): Activation {
  const isRemoved = files.some(({ at, after }) => at === "/etc/keepalived/keepalived.conf" && after === null);
  const [start, stop] = ["systemctl reload-or-restart keepalived", "systemctl stop keepalived"];
  const verb = isRemoved ? "disable" : "enable";
  const test = `{ keepalived --config-test 2>/dev/null || ${hasNoNewWarnings(KEEPALIVED_WARNINGS)}; }`;
  return {
    tool: "keepalived",
    variant: isRemoved ? "keepalived-stop" : "keepalived-reload",
    save: inTurn(needs("keepalived"), saveUnit("keepalived"), saveWarnings(KEEPALIVED_WARNINGS)),
    activate: isRemoved ? stop : `${resetFailed("keepalived")}; ${inTurn(test, start)}`,
    undo: inTurn(
      `${resetFailed("keepalived")}; if ${WAS_RUNNING}; then ${start}; else ${stop}; fi`,
      restoreEnabled("keepalived", verb),
    ),
    confirm: `systemctl ${verb} keepalived`,
  };
}

/** Starts keepalived for a cluster's first virtual IP. The generated config needs curl. One that runs already would lose its addresses. */
export function startKeepalived(): Activation {
  const { save = "", ...rest } = keepalived([]);
  const refusal = fail(
    "keepalived already runs: add the address to its config, and set vip in the fleet file",
  );
  return {
    ...rest,
    save: `if systemctl -q is-active keepalived; then ${refusal}; fi; ${inTurn(needs("curl"), save)}`,
  };
}

/** Restarts the unit of k3s or RKE2 that runs. */
export function kubernetes(files: readonly ActivatedFile[], renamed?: string): Activation {
  const names = files.flatMap(({ at }) => /^\/etc\/(?:systemd\/system|\w+)\/(.*)/.exec(at)?.[1] ?? []);
  const program = NODE_PROGRAMS.findLast((each) => names.some((name) => name.startsWith(each))) ?? "k3s";
  const units = [...(renamed === undefined ? [] : [renamed]), ...servicesOf(program)];
  const reload = files.some(({ at }) => at.startsWith("/etc/systemd/")) ? "systemctl daemon-reload" : "";
  return {
    tool: "k3s",
    variant: "node-restart",
    save: runScript("node", "save", ...units),
    activate: inTurn(reload, runScript("node", "restart")),
    undo: inTurn(reload, runScript("node", "undo")),
  };
}
