import type { RunProgram } from "#apply/engine/index.js";
import { inParallel } from "#hosts/probe/index.js";
import {
  type Address,
  distinctBy,
  err,
  type HostId,
  networkOf,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { contains, formatIp, formatPrefix, isLinkLocalIp, parseIp, prefix } from "#model/ip/index.js";
import { isClusterLink } from "#model/nodes/index.js";
import type { ReadPlan } from "#plan/file/index.js";
import { carriesOthers } from "../gate-probes/use-cells.js";
import type { OpenedHosts } from "../ports/opened-hosts.js";
import { askAnswers, type RenewalAnswer, type RenewalQuestion, type Unasked } from "./ask-answers.js";
import { askNeeds, type HostNeeds, listAdvertised, listLeased, type NeededAddress } from "./ask-needs.js";
import { listAffecting, listTopics, type Providers, type RenewalTopic, TOPICS } from "./exposure.js";
import { say } from "./messages.js";

/** A run whose gates ask what the hosts will be told. */
export interface RenewalRun {
  readonly program: RunProgram;
  readonly read: Pick<ReadPlan, "plan" | "before" | "after">;
  readonly hosts: OpenedHosts;
  /** The hosts just before the run; missing if it is continued. */
  readonly live?: Snapshot;
  /** The names that `--accept` was given. */
  readonly accepted: readonly string[];
}

/** What a host was told before the run. */
export interface ToldHost {
  readonly host: HostId;
  readonly needs: HostNeeds;
  /** Only those that got a reply: what did not work before the run fails nothing. */
  readonly answers: readonly RenewalAnswer[];
  /** The IPv6 addresses outside the fleet that answered its pings, by which a new prefix is tested. */
  readonly reached: readonly string[];
  /** Those of the fleet that did, one from each of its other subnets. */
  readonly reachedInFleet?: readonly string[];
}

/** What the gates compare with. */
export interface RenewalBaseline {
  readonly providers: readonly (readonly [HostId, readonly RenewalTopic[]])[];
  readonly told: readonly ToldHost[];
}

/** How many hosts ask at a time. */
export const AT_ONCE = 32;
const MAX_TARGETS = 6;

type Exposed = RenewalRun & {
  readonly providers: Providers;
  /** The hosts with a step that serve or relay DHCP, or may start to. */
  readonly servers: ReadonlyMap<HostId, HostNeeds>;
};

/** Asks the hosts that the run can affect. The error has a clause for each that must be asked and cannot. */
export async function takeBaseline(run: RenewalRun): Promise<Result<RenewalBaseline, readonly string[]>> {
  const { program } = run;
  const steps = program.phases
    .flatMap((phase) => phase.steps)
    .filter((step) => listTopics(program, step).length > 0);
  const obstacles: string[] = [];
  const survey = async (hosts: readonly HostId[]) => {
    const found = await inParallel(hosts, AT_ONCE, async (host) => {
      const needs = await askNeeds(run.hosts.sessionOf, host);
      if (!needs.ok) obstacles.push(...objectTo(run, host, needs.error.why));
      return needs.ok ? [[host, needs.value] as const] : [];
    });
    return found.flat();
  };
  const changed = new Set(steps.map(({ host }) => host));
  const own = await survey([...changed]);
  const startsServer = (host: HostId): boolean =>
    steps.some(
      (step) => step.host === host && step.guarded?.activations.some(({ tool }) => tool === "dnsmasq"),
    );
  const providers = own.map(
    ([host, needs]) =>
      [host, startsServer(host) ? TOPICS : listProvided(run.live ?? run.read.before, host, needs)] as const,
  );
  const servers = own.filter(([host, { servesDhcp }]) => servesDhcp || startsServer(host));
  const exposed = { ...run, providers: new Map(providers), servers: new Map(servers) };
  const others = program.hosts.filter(
    (host) => !changed.has(host) && TOPICS.some((topic) => listSteps(exposed, host, topic).length > 0),
  );
  const told = await inParallel([...own, ...(await survey(others))], AT_ONCE, async ([host, needs]) => {
    const asked = await askFirst(exposed, host, needs);
    // A run that an earlier release has begun keeps that release's host program, and goes on as it would have.
    if (!asked.ok && !(asked.error.isRefused && run.live === undefined))
      obstacles.push(...objectTo(run, host, asked.error.why));
    const all = asked.ok ? asked.value : [];
    if (all.some((answer) => answer.isUnsent && isAtRisk(exposed, host, needs, answer.question)))
      obstacles.push(...objectTo(run, host, say.noTool));
    const answers = all.filter(({ addresses, options }) => addresses.length + options.length > 0);
    const isAdvertised = answers.some(({ question }) => question.kind === "routers");
    const mayGetPrefix =
      isAdvertised && listSteps(exposed, host, "advertisements").some((step) => step.host !== host);
    const reached = mayGetPrefix ? await pingOutside(run, host, needs) : [];
    const reachedInFleet = mayGetPrefix ? await pingAll(run, host, listOtherSubnets(run, host)) : [];
    return answers.length === 0 ? [] : [{ host, needs, answers, reached, reachedInFleet }];
  });
  return obstacles.length > 0 ? err(obstacles) : ok({ providers, told: told.flat() });
}

/** @accept `unasked:HOST`: The host cannot test its leases, router advertisements or names. */
function objectTo({ accepted }: RenewalRun, host: HostId, why: string): readonly string[] {
  return accepted.includes(`unasked:${host}`) ? [] : [say.unasked(host, why, `unasked:${host}`)];
}

/** Every node forwards, but only for pods, unless it is another host's default gateway. */
function listProvided(state: Snapshot, id: HostId, needs: HostNeeds): readonly RenewalTopic[] {
  const own = new Set(needs.addresses.map(({ ip }) => ip));
  const isGateway = [...state.hosts.values()].some(({ routes }) =>
    routes.some(
      ({ destination, gateway }) =>
        destination.length === 0 && gateway !== null && own.has(formatIp(gateway)),
    ),
  );
  const isRouter = needs.forwards && !state.hosts.get(id)?.links.some(isClusterLink);
  if (isGateway || isRouter || needs.servesDhcp || carriesOthers(state, id)) return TOPICS;
  return needs.servesDns ? ["names"] : [];
}

function listSteps(run: Exposed, host: HostId, topic: RenewalTopic) {
  return run.program.phases.flatMap((phase) => listAffecting(run, phase, host, topic));
}

/**
 * Some servers take a DHCPDISCOVER for the end of the lease, so it is sent only for a step on the server. The first answer tells where a
 * renewal would go.
 */
async function askFirst(
  run: Exposed,
  host: HostId,
  needs: HostNeeds,
): Promise<Result<readonly RenewalAnswer[], Unasked>> {
  const ifExposed = <T>(topic: RenewalTopic, list: readonly T[]) =>
    listSteps(run, host, topic).length > 0 ? list : [];
  const kindOf = (link: string) => (listOnServer(run, host, needs, link).length > 0 ? "offer" : "inform");
  const first = await askAnswers(run.hosts, host, [
    ...ifExposed("names", needs.names).map(({ name }) => ({ kind: "name", name }) as const),
    ...ifExposed("lease", listLeased(needs)).map(
      ({ link, ip }) => ({ kind: kindOf(link), link, address: ip }) as const,
    ),
    ...ifExposed("advertisements", listAdvertised(needs)).map((link): RenewalQuestion => {
      const routers = needs.routes.flatMap(
        (route) => (route.link === link && route.isAdvertised && route.via) || [],
      );
      return { kind: "routers", link, awaited: [...new Set(routers)] };
    }),
  ]);
  if (!first.ok) return first;
  const renewals = first.value.flatMap(({ question, options }): readonly RenewalQuestion[] => {
    if (question.kind !== "offer" && question.kind !== "inform") return [];
    const server = (options.find(({ address }) => address === question.address) ?? options[0])?.from;
    return server ? [{ ...question, kind: "inform", server }] : [];
  });
  const second = await askAnswers(run.hosts, host, renewals);
  return second.ok ? ok([...first.value, ...second.value.filter(({ isUnsent }) => !isUnsent)]) : second;
}

/** Whether a step without a proof is on the lease's server, or may drop advertisements. Only that is worth a stop. */
function isAtRisk(run: Exposed, host: HostId, needs: HostNeeds, question: RenewalQuestion): boolean {
  if (question.kind === "name") return false;
  const steps =
    question.kind === "routers"
      ? listSteps(run, host, "advertisements")
      : listOnServer(run, host, needs, question.link).filter(
          (step) => run.servers.get(step.host)?.servesDhcp,
        );
  return steps.some(({ guarded }) => guarded !== undefined);
}

/** The steps on hosts that may serve a link's lease. A server on another link of the client, as behind a router's uplink, does not. */
function listOnServer(run: Exposed, host: HostId, { addresses }: HostNeeds, link: string) {
  return listSteps(run, host, "lease").filter((step) => {
    const served = step.host === host ? undefined : run.servers.get(step.host)?.addresses;
    if (served === undefined) return false;
    const shared = addresses.filter((own) => served.some(({ ip }) => isInSubnet(own, ip)));
    return shared.length === 0 || shared.some((own) => own.link === link);
  });
}

function isInSubnet({ ip, length }: NeededAddress, text: string): boolean {
  const [own, other] = [parseIp(ip), parseIp(text)];
  return own !== null && other !== null && contains(prefix(own, length), other);
}

/** Only addresses that the fleet already sends to: gateways, DNS servers and peers. */
async function pingOutside(
  { hosts, read, live, program }: RenewalRun,
  from: HostId,
  needs: HostNeeds,
): Promise<readonly string[]> {
  const views = [read.before, live ?? []].flat().flatMap((state) => [...state.hosts.values()]);
  const gateways = views
    .flatMap(({ ipv6 }) => ipv6?.routes ?? [])
    .flatMap(({ destination, gateway }) =>
      destination.length === 0 && gateway !== null && !isLinkLocalIp(gateway) ? formatIp(gateway) : [],
    );
  const peers = (read.plan.peersInUse ?? []).flatMap(({ host, address }) => (host === from ? address : []));
  const inside = new Set(
    views
      .filter(({ id }) => program.hosts.includes(id))
      .flatMap(({ ipv6 }) => ipv6?.addresses ?? [])
      .map(({ ip }) => formatIp(ip)),
  );
  const targets = [...new Set([...peers, ...needs.dnsServers, ...gateways])].filter(
    (address) => /^[23f][\da-d][\da-f]{2}:[\da-f:]+$/.test(address) && !inside.has(address),
  );
  return pingAll({ hosts }, from, targets);
}

/** An address that the run keeps, in each IPv6 subnet of the fleet in which a host has none. */
function listOtherSubnets({ read, program }: RenewalRun, from: HostId): readonly string[] {
  const listOn = ({ hosts }: Snapshot, id: HostId) =>
    (hosts.get(id)?.ipv6?.addresses ?? []).filter(({ scope }) => scope === "global");
  const subnetOf = (address: Address): string => formatPrefix(networkOf(address));
  const own = new Set(listOn(read.before, from).map(subnetOf));
  // The host's router needs no route back to it, so hosts in that subnet are left out whole.
  const others = program.hosts
    .filter((id) => !listOn(read.before, id).some((each) => own.has(subnetOf(each))))
    .flatMap((id) =>
      listOn(read.before, id).filter(({ ip }) => listOn(read.after, id).some((kept) => kept.ip === ip)),
    );
  return distinctBy(others, subnetOf).map(({ ip }) => formatIp(ip));
}

async function pingAll(
  { hosts }: Pick<RenewalRun, "hosts">,
  from: HostId,
  targets: readonly string[],
): Promise<readonly string[]> {
  const cells = targets.slice(0, MAX_TARGETS).map((to) => ({ from, to, expected: "any" as const }));
  const readings = cells.length === 0 ? [] : await hosts.measure(cells);
  return readings.flatMap(({ cell, observed }) => (observed === "delivered" ? cell.to : []));
}
