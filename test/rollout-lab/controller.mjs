import { setTimeout as sleep } from "node:timers/promises";

/**
 * A controller in its own process, which kills itself just before or after writing one journal entry. Its first argument is its task as
 * JSON (`ControllerOrder` in kill-controller.ts); its last output line is the result.
 *
 * @type {import("./kill-controller.js").ControllerOrder}
 */
const { verb, request, kill, home } = JSON.parse(process.argv[2] ?? "");
const { apply, resume, rollback } = await import(`${home}/dist/library.js`);
const { openFileJournals } = await import(`${home}/dist/apply/prepare/open-journal.js`);

const clock = {
  now: () => new Date().toISOString(),
  monotonicMs: () => performance.now(),
  sleep,
};

/** @param {object} entry */
function isLike(entry) {
  return new RegExp(kill?.like ?? "").test(JSON.stringify(entry));
}

/**
 * @param {string} folder
 * @param {"fresh" | "continue"} use
 */
async function openJournal(folder, use) {
  /** @type {import("#apply/engine/index.js").Journal} */
  const journal = await openFileJournals(clock)(folder, use);
  return {
    entries: journal.entries,
    append: async (/** @type {import("#apply/engine/index.js").NewJournalEntry} */ entry) => {
      const isTheOne =
        kill?.entry === journal.entries().length + 1 || (kill?.entry === entry.kind && isLike(entry));
      const signal = kill?.signal ?? "SIGKILL";
      if (isTheOne && kill?.when === "before") process.kill(process.pid, signal);
      await journal.append(entry);
      if (isTheOne && kill?.when === "after") process.kill(process.pid, signal);
    },
  };
}

const surroundings = {
  hooks: { before: null, after: null },
  webhook: null,
  control: { wish: () => "go-on", mayGoOn: async () => true, isConfirmed: async () => true },
  emit: () => undefined,
  clock,
  version: "0.0.0",
  openJournal,
  guarded: true,
};

const report =
  verb === "apply"
    ? await apply({ ...surroundings, ...request, systems: new Map(Object.entries(request.systems)) })
    : await { resume, rollback }[verb]({ ...surroundings, ...request });

process.stdout.write(
  `${JSON.stringify(
    report.ok
      ? { outcome: report.value.outcome, runId: report.value.runId, entries: report.value.entries.length }
      : { failure: report.error },
  )}\n`,
);
