import { renderArpAnswers, renderMeasurement } from "#formats/measured/index.js";
import {
  type CollectedSnapshot,
  type CollectReach,
  closeAfter,
  collectPools,
  collectSnapshot,
  describeDetour,
  findDetours,
  openReachTo,
  probeSessions,
} from "#hosts/collect/index.js";
import {
  type AddressAnswer,
  askAddresses,
  askArpPrograms,
  askKubeVips,
  inParallel,
  rememberRefusals,
  type SessionOf,
} from "#hosts/probe/index.js";
import { type DetourOptions, mayDetourHelp } from "#hosts/transport/index.js";
import {
  type Failure,
  grouped,
  type HostId,
  holdsIp,
  loginsOf,
  ok,
  type Result,
  type Snapshot,
} from "#model/index.js";
import { formatIp, parseIp, parseMac } from "#model/ip/index.js";
import type { ArpAnswers, ArpReplies, KubeVipManifest } from "#model/probes/index.js";
import { quoted } from "#model/text/index.js";
import { chooseArpQuestions, chooseServiceQuestions } from "#monitor/diagnose/index.js";
import type { Network } from "#simulate/boot/index.js";
import {
  type AppliedFiles,
  ARP_FILE,
  type LiveSource,
  loadFleet,
  MEASURED_FILE,
  openNetwork,
  renderAppliedFiles,
  seenFromHere,
  withOtherInputs,
} from "#workspace/index.js";
import { recordFiles } from "../checkout/record-files.js";
import { measureNetwork } from "../verify/verify.js";
import { findKnownStates } from "./known-states.js";

/** The fleet to inspect, and the snapshot directory for the results. */
export interface ExamineRequest {
  readonly source: LiveSource;
  readonly reach: CollectReach;
  readonly mayPin?: boolean;
  readonly tell?: (what: string) => void;
  /** What earlier snapshots know of the hosts' config files. */
  readonly applied: AppliedFiles;
  /** Whether to read those files too. */
  readonly readsFiles: boolean;
  /** Writes files into that directory. */
  readonly keep: (files: ReadonlyMap<string, string>) => Promise<void>;
}

/** Collects the hosts, measures every pair, and asks who answers ARP. Changes nothing on them but their ARP caches. */
export async function examine({
  source,
  reach,
  applied,
  readsFiles,
  keep,
  mayPin = false,
  tell = () => undefined,
}: ExamineRequest): Promise<Result<null, Failure>> {
  const loaded = loadFleet(source.fleet.file);
  if (!loaded.ok) return loaded;
  const fleet = seenFromHere(loaded.value.fleet, reach);
  let known: readonly Snapshot[] = [];
  const detours: DetourOptions = {
    mayPin,
    candidatesOf: (host) => findDetours(host, known, fleet.thisMachine),
    onTaken: (host, detour) => tell(describeDetour(host, detour)),
  };
  return closeAfter(openReachTo(fleet, reach, detours), async (opened) => {
    const sessionOf = rememberRefusals(probeSessions(opened));
    const { segments } = fleet;
    // Collect the state first: probes refresh the caches that hold the evidence.
    const direct = await collectSnapshot({
      sessionOf: probeSessions(opened),
      hosts: loginsOf(fleet),
      segments,
    });
    const lost = findLost(direct);
    if (lost.length > 0) known = findKnownStates(direct, lost, source.fleet);
    const again = await collectSnapshot({ sessionOf, hosts: lost, segments });
    const pinnable = findLost(again).filter((host) => detours.candidatesOf(host).some(({ pin }) => pin));
    if (pinnable.length > 0 && !mayPin && reach.kind === "ssh")
      tell(
        `No jump host reaches ${quoted(pinnable)}. To try with a temporary ARP entry, pass \`--pin-arp\`.`,
      );
    const others = [...direct.files].filter(([path]) => !lost.some((id) => path.startsWith(`hosts/${id}/`)));
    const reached = [...direct.hosts, ...again.hosts].flatMap(({ host, outcome }) =>
      outcome === "not-reached" ? [] : host,
    );
    const servers = fleet.clusters.map((cluster) =>
      cluster.servers.map(({ host }) => host).filter((host) => reached.includes(host)),
    );
    const earlier = applied.files ?? [];
    const asked = {
      fleet,
      fleetFile: source.fleet.file,
      sessionOf,
      hosts: reached,
      surveys: new Map(),
      earlier,
    };
    const held = renderAppliedFiles({
      ...applied,
      files: readsFiles ? (await recordFiles(asked)).files : earlier,
    });
    await keep(new Map([...again.files, ...others, ...held, ...(await collectPools(sessionOf, servers))]));
    const collected = openNetwork(source);
    if (!collected.ok) return collected;
    const network = { ...collected.value, fleet };
    const measured = await measureNetwork(network, {
      sessionOf,
      hosts: null,
      hasPorts: true,
      hasFullSize: true,
    });
    if (!measured.ok) return measured;
    const measurement = measured.value;
    const answers = await askArp(sessionOf, { ...withOtherInputs(network), measurement });
    await keep(
      new Map([
        [MEASURED_FILE, [...renderMeasurement(measurement)].join("")],
        [ARP_FILE, renderArpAnswers(answers)],
      ]),
    );
    return ok(null);
  });
}

function findLost({ hosts }: CollectedSnapshot): readonly HostId[] {
  return hosts.flatMap((each) => (each.outcome === "not-reached" && mayDetourHelp(each) ? each.host : []));
}

const HOSTS_AT_ONCE = 32;

async function askArp(sessionOf: SessionOf, network: Network): Promise<ArpAnswers> {
  const askers = grouped(chooseArpQuestions(network), ({ observer }) => observer);
  const all = await inParallel(askers, HOSTS_AT_ONCE, async (questions): Promise<ArpAnswers> => {
    const [{ observer }] = questions;
    const programs = await askArpPrograms(sessionOf, observer);
    const addresses = questions.map(({ ip }) => formatIp(ip));
    const answers = await askAddresses(sessionOf, new Map([[observer, addresses]]), "arping");
    return { heard: answers.flatMap(readReplies), programs };
  });
  const ofServices = [...chooseServiceQuestions(network)].map(
    ([host, all]) => [host, all.map(formatIp)] as const,
  );
  return {
    heard: all.flatMap(({ heard }) => heard),
    ofServices: (await askAddresses(sessionOf, new Map(ofServices))).flatMap(readReplies),
    programs: all.flatMap(({ programs }) => programs),
    kubeVips: await askForOrphans(sessionOf, network),
  };
}

function readReplies({ observer, address, macs }: AddressAnswer): readonly ArpReplies[] {
  const ip = parseIp(address);
  return ip === null || macs === null
    ? []
    : [{ observer, ip, macs: macs.flatMap((mac) => parseMac(mac) ?? []) }];
}

/** Without its virtual IP a cluster cannot be asked about kube-vip, so its servers' files are read. */
async function askForOrphans(
  sessionOf: SessionOf,
  { fleet, snapshot }: Network,
): Promise<readonly KubeVipManifest[]> {
  const hosts = [...snapshot.hosts.values()];
  const servers = (fleet?.clusters ?? [])
    .filter(({ vip }) => vip !== null && !hosts.some((host) => holdsIp(host, vip)))
    .flatMap((cluster) => cluster.servers);
  return (await inParallel(servers, HOSTS_AT_ONCE, ({ host }) => askKubeVips(sessionOf, host))).flat();
}
