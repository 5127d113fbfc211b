import { copyOf, type HostName } from "./hosts.js";
import { type Facts, has } from "./state.js";
import type { JobStep } from "./steps.js";

/** An edit of a file in the operator's directory. */
export interface JobEdit {
  readonly path: string;
  readonly rewrite: (text: string) => string;
  /** The text on the host, for a file that `init` does not copy. */
  readonly original?: string;
}

/** A fact is about a subject if it has this text, or matches. */
export type FactSubject = string | RegExp;

/** How the facts of one host are to change. */
export interface FactChange {
  /** The starts of the facts that appear and disappear. */
  readonly gains: readonly string[];
  readonly loses: readonly string[];
  /** No other fact may differ, apart from the job's files. */
  readonly about: readonly FactSubject[];
}

/** What a job asks of one host: an entry of a change file, an edit in git, or a choice of both. */
export interface HostTask extends FactChange {
  readonly entry?: string;
  readonly edit?: JobEdit;
  /** Files for the change file to copy, by their names beside it. */
  readonly sources?: Readonly<Record<string, string>>;
  /** How the paths of the files that it may write begin, if it does not write the network file. */
  readonly writes?: readonly string[];
  /** What follows on `pc` once that has renewed. */
  readonly told?: FactChange;
  /** What may follow on any host. */
  readonly spreads?: readonly FactSubject[];
}

/** One host of a job, as it was last seen. */
export interface JobTarget {
  readonly job: JobStep;
  readonly host: HostName;
  readonly facts: Facts;
}

/** A file that starts with `flush ruleset` states that other tables go. */
export const FLUSHED = /^nft table inet (?!site)/;

const NFTABLES = "/etc/nftables.conf";

/** Adds a rule to the host's firewall file, or removes it if it is loaded. */
export function toggleRule(target: JobTarget, rule: string, chain = "input"): HostTask {
  const fact = `nft table inet site chain ${chain} ${rule}`;
  if (has(target.facts, fact))
    return {
      ...withFile(target, NFTABLES, (text) => text.replace(`    ${rule}\n`, ""), [rule]),
      loses: [fact],
    };
  return { ...withFile(target, NFTABLES, (text) => addRule(text, rule, chain), [rule]), gains: [fact] };
}

/** Puts a rule first in its chain. */
export function addRule(text: string, rule: string, chain = "input"): string {
  return text.replace(new RegExp(`hook ${chain} .*policy accept;\n`), `$&    ${rule}\n`);
}

/** Replaces the file of nftables or dnsmasq. */
export function withFile(
  { host, facts }: JobTarget,
  path: string,
  rewrite: JobEdit["rewrite"],
  about: readonly FactSubject[],
): HostTask {
  const start = `file ${path} `;
  const original = facts
    .flatMap((fact) => (fact.startsWith(start) ? `${fact.slice(start.length)}\n` : []))
    .join("");
  const source = `${host}.conf`;
  const activate = path === NFTABLES ? "" : ", activate: systemctl restart dnsmasq";
  const flushed = original.startsWith("flush ruleset") ? [FLUSHED] : [];
  return {
    entry: `hosts: ${host}, files: [{ from: ${source}, to: ${path} }]${activate}`,
    edit: { path: copyOf(host, path), rewrite, original },
    sources: { [source]: rewrite(original) },
    writes: [path],
    gains: [],
    loses: [],
    about: [...about, ...flushed],
  };
}
