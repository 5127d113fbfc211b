import { type HostId, isNetworkTool, TOOL_FACTS } from "#model/index.js";
import type { PreflightContext, PreflightRule } from "./check.js";
import { askAll, changedHosts, commandsOf, failed, nameOf } from "./finding.js";
import { say } from "./messages.js";

/** Prints each link that has an active profile, then a colon and its file. Links set up by other software are `connected (externally)`. */
const SCRIPT = `[ -d /run/NetworkManager ] || exit 0
export LC_ALL=C
nmcli -t -e no -f STATE,DEVICE device 2>/dev/null | sed -n 's/^connected://p' | while read -r link; do
  echo "$link:$(nmcli -t -e no -f DEVICE,FILENAME connection show --active | sed -n "s|^$link:||p")"
done`;

/**
 * @preflight `network-manager`: No other profile of NetworkManager will undo the change
 * (`network-manager:HOST:INTERFACE`).
 */
export const networkManager: PreflightRule = {
  name: "network-manager",
  // A guarded step loads its profiles, and a rollback restores those that were there.
  appliesTo: ["proved"],
  look: (context) =>
    askAll(context, {
      hosts: context.program.policy.persist === "on-confirm" ? changedHosts(context) : [],
      script: SCRIPT,
      what: "NetworkManager's active profiles",
      neededBy: "network-manager",
      kind: "gets new config files",
      well: say.networkManagerWell,
      judge: ({ stdout }, host) => {
        const changed = changedLinks(context, host);
        const known = takenOver(context, host);
        const links = stdout.split("\n").flatMap((line) => {
          const [link = "", file = ""] = line.split(":");
          return changed.has(link) && !known.some((place) => place.test(file)) ? [link] : [];
        });
        return links.map((link) =>
          failed(say.networkManager(link), say.networkManagerHint, nameOf("network-manager", host, link)),
        );
      },
    }),
};

/** If a profile also changes in ways that are not proved, such as its DNS servers, a guarded step writes and loads it. */
function takenOver({ program }: PreflightContext, host: HostId): readonly RegExp[] {
  const own = program.phases.flatMap(({ steps }) => steps.filter((step) => step.host === host));
  const tools = own.flatMap(({ persist, guarded }) => [
    ...persist.flatMap((item) => (item.kind === "check" ? [item.platform] : [])),
    ...(guarded?.activations ?? []).map(({ tool }) => tool),
  ]);
  return tools.filter(isNetworkTool).flatMap((tool) => TOOL_FACTS[tool].profiles ?? []);
}

function changedLinks(context: PreflightContext, host: HostId): ReadonlySet<string> {
  return new Set(
    commandsOf(context, host).flatMap((words) => words.filter((_, at) => words[at - 1] === "dev")),
  );
}
