import { type Group, grouped } from "#model/index.js";
import { faultOf, some } from "../hypotheses/hypothesis.js";
import type { WeighedHypothesis } from "./weigh.js";

/** Joins the hypotheses that are one fault on different hosts. Each group takes the place of its first member. */
export function mergeHosts(all: readonly WeighedHypothesis[]): readonly WeighedHypothesis[] {
  const seen = new Set<string>();
  return grouped(all, ({ hypothesis }) => {
    const { class: name, subject, standing, hosts, changes, mend, manual } = hypothesis;
    const key = [
      name,
      subject,
      standing,
      changes === undefined,
      mend === undefined,
      manual === undefined,
    ].join();
    if (subject === undefined || hosts.some((host) => seen.has(`${key} ${host}`))) return hypothesis;
    for (const host of hosts) seen.add(`${key} ${host}`);
    return key;
  }).map(merge);
}

function merge(group: Group<WeighedHypothesis>): WeighedHypothesis {
  if (group.length === 1) return group[0];
  const [{ hypothesis: first }] = group;
  const all = group.map(({ hypothesis }) => hypothesis);
  const others = all.slice(1).flatMap(({ hosts }) => hosts);
  const sameCommand = all.filter((each) => faultOf(each).decide[0] === faultOf(first).decide[0]);
  // Evidence is truncated later, so each host's first line comes first.
  const facts = [
    ...all.flatMap(({ evidence }) => evidence.slice(0, 1)),
    ...all.flatMap(({ evidence }) => evidence),
  ];
  return {
    hypothesis: {
      ...first,
      parts: all,
      hosts: [...first.hosts, ...others],
      summary: `${first.summary} The same fault was found on ${some(others)}.`,
      evidence: grouped(facts, String).map(([fact]) => fact),
      runOn: [...new Set(sameCommand.flatMap(({ runOn, hosts }) => runOn ?? hosts))],
      ...(first.mend && { mend: all.flatMap(({ mend = [] }) => mend) }),
      ...(first.changes && { changes: all.flatMap(({ changes = [] }) => changes) }),
    },
    explained: [...new Set(group.flatMap(({ explained }) => explained))],
    fitting: [...new Set(group.flatMap(({ fitting }) => fitting))],
    against: group.flatMap(({ against }) => against),
  };
}
