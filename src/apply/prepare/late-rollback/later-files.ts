import { filesOf, type RunProgram } from "#apply/engine/index.js";
import { askHost, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import { distinctBy, FORMAT_FACTS, isCniLink } from "#model/index.js";
import { formatIp } from "#model/ip/index.js";
import { list } from "#model/text/index.js";
import type { PreflightFinding } from "../preflight/checks/check.js";
import { failed, nameOf, unanswered, warning } from "../preflight/checks/finding.js";
import { RELOADED, UNREADABLE } from "../preflight/checks/host-files.js";
import { say } from "../preflight/checks/messages.js";
import { type HostFact, listFacts, withoutFacts } from "./host-facts.js";
import type { HostRollback } from "./predict-rollback.js";

/** Something that the rollback removes, and the word by which a config file names it. */
interface Named {
  readonly word: string;
  readonly text: string;
}

const READING_MS = 20_000;
const PLACES = [...RELOADED, `${FORMAT_FACTS.networkmanager.directory}/*`];

/** Prints the network files that have changed since one of the arguments, which are the run's own. If that cannot be told, they have. */
const SCRIPT = `${TOOL_PATH}
is_later() {
  known=
  for own; do
    [ "$own" != "$file" ] || return 1
  done
  for own; do
    newer=$(find "$file" -cnewer "$own" 2>/dev/null) || continue
    [ -z "$newer" ] || return 0
    known=yes
  done
  [ -z "$known" ]
}
for file in ${PLACES.join(" ")}; do
  [ -f "$file" ] && is_later "$@" || continue
  printf '\\n\\001%s\\n' "$file"
  cat "$file" 2>/dev/null || printf '\\002'
done`;

/**
 * One objection for each file that has come or changed since the run, and names an interface, address or route that the rollback removes.
 * The rollback leaves that file, so the next reload or boot would bring back a part of the change, or fail.
 *
 * @accept `later-file:HOST:PATH`: A rollback removes an interface, address or route that a later file names too.
 */
export async function findLaterFiles(
  host: HostRollback,
  program: RunProgram,
  sessionOf: SessionOf,
): Promise<readonly PreflightFinding[]> {
  const { id } = host.today;
  const removed = listRemoved(host);
  const steps = program.phases.flatMap((phase) => phase.steps.filter((step) => step.host === id));
  const words = steps.flatMap(filesOf).map(({ path }) => path);
  if (removed.length === 0 || words.length === 0) return [];
  const read = await askHost(sessionOf, id, { script: SCRIPT, words, timeoutMs: READING_MS });
  if (!read.ok) return [unanswered("later-files", id, say.notRead("the config files", read.error.why))];
  return read.value.stdout
    .split("\n\u0001")
    .slice(1)
    .flatMap((part) => {
      const [path = "", ...lines] = part.split("\n");
      const waiver = nameOf("later-file", id, path);
      if (lines[0] === UNREADABLE) {
        const detail = `On \`${id}\`, only root can read the later file \`${path}\`, which may name what the rollback removes.`;
        return { ...warning(detail, ""), waiver };
      }
      const rows = lines.map((line) => line.replace(/(^|\s)[#;].*/, "").split(/[^\w./:-]+|:(?=\s|$)/));
      const named = removed.filter(({ word }) => rows.some((row) => row.includes(word)));
      if (named.length === 0) return [];
      const line = rows.findIndex((row) => named.some(({ word }) => row.includes(word))) + 1;
      return failed(
        `On \`${id}\`, it would remove ${list(named.map(({ text }) => text))}, which the later file \`${path}:${line}\` names too. The next reload or boot would restore a part of the change, or fail.`,
        "Remove that from the file first.",
        waiver,
      );
    });
}

/** What only gets another form does not count, such as a route that has another gateway afterwards. */
function listRemoved({ today, rolledBack, later, isExact }: HostRollback): readonly Named[] {
  const staying = new Set(listFacts(rolledBack).map(wordOfFact));
  const named = withoutFacts(listFacts(today), later).flatMap((fact) => {
    const word = wordOfFact(fact);
    // The prediction lacks the routes that a guarded step restores.
    return word === null || staying.has(word) || (fact.kind === "route" && !isExact)
      ? []
      : { word, text: fact.text };
  });
  return distinctBy(named, ({ word }) => word);
}

function wordOfFact({ kind, item }: HostFact): string | null {
  if (kind === "link") return isCniLink(item.name) ? null : item.name;
  if (kind === "address") return `${formatIp(item.ip)}/${item.length}`;
  if (kind !== "route" || item.destination.length === 0) return null;
  return `${formatIp(item.destination.address)}/${item.destination.length}`;
}
