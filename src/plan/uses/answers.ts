import type { HostId } from "#model/index.js";
import type { NetworkEnds } from "#plan/planner/index.js";
import { findMount } from "./host-names.js";
import type { AnswerUse } from "./use.js";

/** The routers, DNS servers and records that a server of the fleet starts to hand out. */
export function listNewAnswers(
  { before, after }: NetworkEnds,
  getsPrograms: (host: HostId) => boolean,
): readonly AnswerUse[] {
  return [...after.configurations].flatMap(([host, { answers = [] }]) =>
    answers.flatMap(({ kind: told, name, addresses, source }): readonly AnswerUse[] => {
      const old = (before.configurations.get(host)?.answers ?? [])
        .filter((each) => each.kind === told && each.name === name)
        .flatMap((each) => each.addresses);
      if (addresses.length === 0 || addresses.some((ip) => old.includes(ip))) return [];
      const purpose = told === "record" ? "dns" : "dhcp";
      const evidence = { kind: "file", purpose, on: null, place: source.file, line: source.line } as const;
      const need = told === "record" && old.length > 0 && findMount({ before, after }, name);
      return [
        { kind: "answer", host, told, name, addresses, old, getsPrograms, evidence, ...(need && { need }) },
      ];
    }),
  );
}
