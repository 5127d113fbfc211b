import type { RunPhase } from "#apply/engine/index.js";
import { indexAddresses } from "#hosts/collect/index.js";
import { type HostId, networkOf, type Snapshot } from "#model/index.js";
import { formatPrefix, parseIp, parseIpCidr, prefix } from "#model/ip/index.js";
import { guardedStepsOf, type Told } from "#plan/file/index.js";
import { askAnswers, type RenewalAnswer, type RenewalQuestion } from "./ask-answers.js";
import { askNeeds, type HostNeeds, listAdvertised, listLeased } from "./ask-needs.js";
import type { RenewalRun, ToldHost } from "./baseline.js";
import { isDue, type Providers, type RenewalTopic } from "./exposure.js";
import { judgeName } from "./judge-names.js";
import { judgeOptions } from "./judge-options.js";
import { say } from "./messages.js";
import type { ServedOptions } from "./parse-options.js";
import { isWaived, listServing, waiverOf } from "./waivers.js";

/** What a host would lose, and the name that accepts it. */
export interface RenewalFault {
  readonly host: HostId;
  readonly what: string;
  readonly waiver: string;
}

type Run = RenewalRun & { readonly providers: Providers };

const TOPIC_OF = {
  name: "names",
  offer: "lease",
  inform: "lease",
  routers: "advertisements",
} as const satisfies Record<RenewalQuestion["kind"], RenewalTopic>;

/** Asks a host again what was answered before the run, as far as this phase is to test it. */
export async function judgeHost(run: Run, phase: RunPhase, told: ToldHost): Promise<readonly RenewalFault[]> {
  const { host } = told;
  const due = told.answers.filter(
    (answer) =>
      isDue(run, phase, host, TOPIC_OF[answer.question.kind]) &&
      !isWaived(
        run.accepted,
        { host, search: told.needs.search, serving: listServing(run.read, answer) },
        answer.question,
      ),
  );
  if (due.length === 0 || run.accepted.includes(`unasked:${host}`)) return [];
  const unasked = (why: string) => [{ host, what: say.notAsked(why), waiver: `unasked:${host}` }];
  // A host's own step may end its need. Any other host may just have been told to give something up.
  const hasChanged = run.program.phases.some(
    ({ number, steps }) => number <= phase.number && steps.some((step) => step.host === host),
  );
  const read = hasChanged ? await askNeeds(run.hosts.sessionOf, host) : null;
  if (read?.ok === false) return unasked(read.error.why);
  const needs = read?.value ?? told.needs;
  const kept = due.flatMap((before) => renew(before, needs).map((question) => ({ before, question })));
  const asked = await askAnswers(
    run.hosts,
    host,
    kept.map(({ question }) => question),
  );
  if (!asked.ok) return unasked(asked.error.why);
  // A new NixOS system may lack the tool, which is not a server's silence.
  if (asked.value.some(({ isUnsent }) => isUnsent)) return unasked(say.noTool);
  const faults: RenewalFault[] = [];
  for (const [index, now] of asked.value.entries()) {
    const waiver = waiverOf(host, now.question);
    const before = kept[index]?.before;
    // The second question about a lease would only repeat the fault of the first.
    if (
      before === undefined ||
      (now.question.kind === "inform" && faults.some((each) => each.waiver === waiver))
    )
      continue;
    const found = await judgeAnswer(run, { ...told, needs }, before, now);
    faults.push(...found.map((what) => ({ host, what, waiver })));
  }
  return faults;
}

/** The same question for the host as it is now; none if it no longer needs the answer. */
function renew({ question, options }: RenewalAnswer, needs: HostNeeds): readonly RenewalQuestion[] {
  if (question.kind === "name")
    return needs.names.some(({ name }) => name === question.name) ? [question] : [];
  if (question.kind === "routers")
    return listAdvertised(needs).includes(question.link)
      ? [{ ...question, awaited: options.map(({ from }) => from) }]
      : [];
  return listLeased(needs).some(({ link, ip }) => link === question.link && ip === question.address)
    ? [question]
    : [];
}

async function judgeAnswer(
  run: Run,
  told: ToldHost,
  before: RenewalAnswer,
  now: RenewalAnswer,
): Promise<readonly string[]> {
  const { host, needs, reached, reachedInFleet = [] } = told;
  const { question } = now;
  const planned = listPlanned(run, host);
  if (question.kind === "name") {
    const held = needs.names.find(({ name }) => name === question.name);
    const name = held && { host, held, before: before.addresses, now: now.addresses };
    return [(name && (await judgeName(run.hosts.measure, name, planned))) ?? []].flat();
  }
  const { link } = question;
  const leased = question.kind === "routers" ? null : question.address;
  const isGivenUp = buildIsGivenUp(run, planned);
  const choose = (all: readonly ServedOptions[]) =>
    leased === null ? join(all) : (all.find(({ address }) => address === leased) ?? all[0]);
  const [was, is] = [choose(before.options), choose(now.options)];
  if (was === undefined) return [];
  if (is === undefined) {
    // A router stops advertising with its last prefix.
    return was.prefixes.length > 0 && was.prefixes.every(isGivenUp)
      ? []
      : explainSilence(run, host, question);
  }
  const { hostOf } = indexAddresses(
    [...run.read.after.hosts.values()].filter(({ id }) => run.program.hosts.includes(id)),
  );
  const findHolder = (address: string): HostId | undefined => {
    const ip = parseIp(address);
    return ip === null ? undefined : hostOf(ip)?.id;
  };
  return judgeOptions({
    hosts: run.hosts,
    accepted: run.accepted,
    host,
    link,
    leased,
    serving: listServing(run.read, before),
    needs,
    before: was,
    now: is,
    planned,
    isGivenUp,
    findHolder,
    reached,
    reachedInFleet,
  });
}

/** A client whose server has another address now finds it by a broadcast, before the lease ends. */
async function explainSilence(
  { hosts }: Run,
  host: HostId,
  question: Exclude<RenewalQuestion, { kind: "name" }>,
): Promise<readonly string[]> {
  if (question.kind === "routers") return [say.noAdvertisement(question.link)];
  if (question.kind === "offer" || question.server === undefined) return [say.noOffer(question.link)];
  const { server, ...broadcast } = question;
  const asked = await askAnswers(hosts, host, [broadcast]);
  const hasMoved = asked.ok && asked.value.some(({ options }) => options.some(({ from }) => from !== server));
  return hasMoved ? [] : [say.noRenewal(question.link, server)];
}

/** A host takes what all routers of a link advertise. */
function join(all: readonly ServedOptions[]): ServedOptions | undefined {
  const sorted = all.toSorted((a, b) => (a.from < b.from ? -1 : 1));
  const [first] = sorted;
  const union = (key: "dns" | "search" | "prefixes") => [...new Set(sorted.flatMap((each) => each[key]))];
  return (
    first && {
      ...first,
      routes: sorted.flatMap(({ routes }) => routes),
      dns: union("dns"),
      search: union("search"),
      prefixes: union("prefixes"),
    }
  );
}

function listPlanned({ read: { plan } }: Run, host: HostId): readonly Told[] {
  return (plan.caveats ?? []).flatMap(({ told = [] }) => told).filter(({ hosts }) => hosts.includes(host));
}

/** The plan says so, or takes the last address in that prefix from another host, which is then its router. */
function buildIsGivenUp(
  { read: { plan, before, after } }: Run,
  planned: readonly Told[],
): (prefix: string) => boolean {
  const listOwn = ({ hosts }: Snapshot): readonly string[] =>
    [...hosts.values()].flatMap(({ id, ipv6 }) =>
      (ipv6?.addresses ?? []).map((address) => `${id} ${formatPrefix(networkOf(address))}`),
    );
  const kept = new Set(listOwn(after));
  const ofSteps = (key: "removed" | "added"): readonly string[] =>
    guardedStepsOf(plan)
      .flatMap(({ addresses }) => addresses?.[key] ?? [])
      .flatMap((text) => parseIpCidr(text) ?? [])
      .map(({ address, length }) => formatPrefix(prefix(address, length)));
  const gone = new Set([
    ...listOwn(before).flatMap((each) => (kept.has(each) ? [] : each.replace(/.* /, ""))),
    ...ofSteps("removed").filter((each) => !ofSteps("added").includes(each)),
    ...planned.flatMap((told) =>
      told.before.filter((each) => told.kind === "prefix" && !told.after.includes(each)),
    ),
  ]);
  return (each) => gone.has(each);
}
