import type { HostId } from "#model/index.js";
import type { Check, PreflightContext } from "./check.js";
import { askAll, changedHosts, commandsOf, failed } from "./finding.js";
import { say } from "./messages.js";

/** Prints the links that have a profile in force. Those that others have set up are `connected (externally)`, and left alone. */
const SCRIPT = "LC_ALL=C nmcli -t -e no -f STATE,DEVICE device 2>/dev/null | sed -n 's/^connected://p'";

/** No link that changes for good belongs to NetworkManager: nobody tells it of a change, and it would put its own profile back. */
export const networkManager: Check = {
  name: "network-manager",
  look: (context) =>
    askAll(context, {
      hosts: context.program.policy.persist === "on-confirm" ? changedHosts(context) : [],
      script: SCRIPT,
      what: "What NetworkManager does",
      kind: "one whose files are written",
      well: say.networkManagerWell,
      judge: (host, { stdout }) => {
        const changed = changedLinks(context, host);
        const links = stdout.split("\n").filter((link) => changed.has(link));
        return links.map((link) => failed(say.networkManager(host, link), say.networkManagerHint));
      },
    }),
};

function changedLinks(context: PreflightContext, host: HostId): ReadonlySet<string> {
  return new Set(
    commandsOf(context, host).flatMap((words) => words.filter((_, at) => words[at - 1] === "dev")),
  );
}
