import { HostClient } from "#apply/engine/index.js";
import { distinctBy, err, factsOfService, type HostId, ok, type Result } from "#model/index.js";
import type { ClusterObject } from "#plan/file/index.js";
import type { ReplacedObjects } from "../../program/replaced-objects.js";
import type { CheckContext, PreflightFinding, PreflightRule } from "./check.js";
import { failed, nameOf, unanswered, warning } from "./finding.js";
import { say } from "./messages.js";

const NAME = "redeployed";

/**
 * k3s and RKE2 apply `server/manifests` at each start of each server, and run Helm again for a HelmChart after an upgrade. Either would
 * undo what the run does to an object from there.
 *
 * @preflight `redeployed`: k3s or RKE2 will not deploy the old version of a changed object again (`redeployed:SOURCE`).
 */
export const redeployed: PreflightRule = {
  name: NAME,
  // Nothing tells whether a source still has the old values, which a rollback restores.
  appliesTo: ["proved", "guarded"],
  look: async (context) => {
    const clusters = (context.replacedObjects ?? []).filter(({ servers }) =>
      servers.some(({ unit }) => factsOfService(unit).program !== null),
    );
    return (await Promise.all(clusters.map((each) => inspect(context, each)))).flat();
  },
};

type Server = ReplacedObjects["servers"][number];
type Rows = readonly (readonly string[])[];

/** An object, and where it says that it comes from. */
interface Origin {
  readonly title: string;
  readonly addon: string | null;
  /** NAMESPACE/NAME of its Helm release. */
  readonly release: string;
}

const ADDON = "k3s.cattle.io/v1, Kind=Addon";

async function inspect(
  context: CheckContext,
  { servers, objects }: ReplacedObjects,
): Promise<readonly PreflightFinding[]> {
  const origins: Origin[] = [];
  for (const { resource } of distinctBy(objects, ({ resource }) => resource)) {
    const rows = await askAny(context, servers, ["deployers", resource]);
    if (!rows.ok) return [rows.error];
    origins.push(
      ...objects.flatMap((each) => (each.resource === resource ? readOrigin(each, rows.value) : [])),
    );
  }
  const ofAddons = origins.filter(({ addon }) => addon !== null);
  const ofFiles = ofAddons.length === 0 ? [] : servers.map((each) => inspectFiles(context, each, ofAddons));
  return [...(await Promise.all(ofFiles)).flat(), ...(await inspectCharts(context, servers, origins))];
}

function readOrigin({ resource, namespace, name }: ClusterObject, rows: Rows): readonly Origin[] {
  return rows.flatMap(([, itsNamespace, itsName, ownerKind, owner = "", releaseNamespace, release]) =>
    itsNamespace === namespace && itsName === name
      ? {
          title: `${resource.split(".")[0]}/${name}`,
          addon: ownerKind === ADDON ? owner : null,
          release: release ? `${releaseNamespace}/${release}` : "",
        }
      : [],
  );
}

/** The object keeps its owner after the file is gone, and installers often delete that. So each server is asked for its own files. */
async function inspectFiles(
  context: CheckContext,
  server: Server,
  origins: readonly Origin[],
): Promise<readonly PreflightFinding[]> {
  const rows = await askAny(context, [server], ["manifests"]);
  if (!rows.ok) return [rows.error];
  const { host, unit } = server;
  const program = factsOfService(unit).title;
  return rows.value.flatMap(([state, addon = "", path = ""]) => {
    const titles = origins.flatMap((each) => (each.addon === addon ? each.title : []));
    if (titles.length === 0) return [];
    const finding =
      state === "skipped"
        ? warning(say.manifestSkipped(program, path, titles), say.manifestSkippedHint)
        : failed(say.manifestApplied(program, path, titles), say.skipManifest(path), nameOf(NAME, addon));
    return { ...finding, host };
  });
}

/** A release without a HelmChart is the operator's to upgrade, as the plan says. */
async function inspectCharts(
  context: CheckContext,
  servers: readonly Server[],
  origins: readonly Origin[],
): Promise<readonly PreflightFinding[]> {
  if (origins.every(({ release }) => release === "")) return [];
  const rows = await askAny(context, servers, ["charts"]);
  if (!rows.ok) return [rows.error];
  const program = factsOfService(servers[0]?.unit).title;
  return rows.value.flatMap(([, namespace = "", name = "", target, unmanaged]) => {
    const titles = origins.flatMap(({ release, title }) => (release === `${target}/${name}` ? title : []));
    if (titles.length === 0) return [];
    const chart = `${namespace}/${name}`;
    return unmanaged
      ? warning(say.chartUnmanaged(program, chart, titles), say.chartUnmanagedHint)
      : failed(
          say.chartInstalled(program, chart, titles),
          say.pauseChart(namespace, name),
          nameOf(NAME, chart),
        );
  });
}

/** The rows of the first server that answers. */
async function askAny(
  { program, reach, hostProgram, firstStatusOf }: CheckContext,
  servers: readonly Server[],
  words: readonly string[],
): Promise<Result<Rows, PreflightFinding>> {
  if (hostProgram === undefined) return ok([]);
  const { runId, policy } = program;
  const silent: (readonly [HostId, string])[] = [];
  for (const { host, unit } of servers) {
    // This installs the host program.
    await firstStatusOf(host);
    const client = new HostClient({ host, reach, hostProgram, requestTimeoutMs: policy.requestTimeoutMs });
    const answer = await client.look(["kube", runId, unit, ...words]);
    await client.renew();
    if (answer.kind === "done") return ok(answer.value.split("\n").map((line) => line.split("\t")));
    silent.push([host, answer.why]);
  }
  const [first] = silent;
  return first === undefined
    ? ok([])
    : err(unanswered(NAME, first[0], say.notRead("what deploys the objects that the run changes", first[1])));
}
