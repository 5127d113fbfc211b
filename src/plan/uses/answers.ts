import type { HostId } from "#model/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { findMount } from "./host-names.js";
import type { AnswerUse } from "./use.js";

/** The routers, DNS servers and records that a server of the fleet starts to hand out, and the records that it deletes. */
export function listNewAnswers(
  { before, after }: NetworkEnds,
  getsPrograms: (host: HostId) => boolean,
): readonly AnswerUse[] {
  return [...after.configurations].flatMap(([host, { answers = [] }]) => {
    const had = before.configurations.get(host)?.answers ?? [];
    const known = new Set(answers.map(({ name }) => name));
    const deleted = had.filter(({ kind, name }) => kind === "record" && !known.has(name));
    const changed = [
      ...answers.filter(({ addresses }) => addresses.length > 0),
      ...deleted.map((answer) => ({ ...answer, addresses: [] })),
    ];
    return changed.flatMap(({ kind: told, name, addresses, source }): readonly AnswerUse[] => {
      const old = had
        .filter((each) => each.kind === told && each.name === name)
        .flatMap((each) => each.addresses);
      if (addresses.some((ip) => old.includes(ip))) return [];
      const purpose = told === "record" ? "dns" : "dhcp";
      const evidence = { kind: "file", purpose, on: null, place: source.file, line: source.line } as const;
      // Whether a name that is deleted still resolves is a matter of its lookup.
      const need =
        told === "record" && old.length > 0 && addresses.length > 0 && findMount({ before, after }, name);
      return [
        { kind: "answer", host, told, name, addresses, old, getsPrograms, evidence, ...(need && { need }) },
      ];
    });
  });
}
