import { readFileSync } from "node:fs";
import { packagePath } from "#disk/index.js";
import { renderTraffic, TRAFFIC_FILE } from "#formats/iproute2/index.js";
import {
  collectSnapshot,
  collectTraffic,
  type EndedRun,
  readCollected,
  scanForPins,
} from "#hosts/collect/index.js";
import {
  type HostSurvey,
  inBothFamilies,
  isNode,
  parseSurvey,
  type SshDestination,
  SURVEY_SCRIPT,
  withPorts,
} from "#hosts/discover/index.js";
import { askHost, type SessionOf, TOOL_PATH } from "#hosts/probe/index.js";
import {
  cached,
  err,
  groupBy,
  type Host,
  type HostId,
  type NoSession,
  ok,
  type Result,
} from "#model/index.js";
import type { InitLogins } from "./logins.js";
import { say } from "./messages.js";

/** A host that accepted a login, before it has a name in the fleet. */
export interface Machine {
  /** The key of its session. */
  readonly key: HostId;
  readonly destination: SshDestination;
  readonly survey: HostSurvey;
  readonly state: Host;
  /** The files that `collect` stores for it, by name. */
  readonly files: ReadonlyMap<string, string>;
}

/** A host with a slow disk or a large cluster; kubectl alone may wait for 8 s several times. */
const SURVEY_MS = 90_000;
const OPENING_MS = 120_000;
const FLAKE_FUNCTIONS = packagePath("host/read/flake.sh");

/** Asks a host what it is and how it is configured. */
export async function askMachine(sessionOf: SessionOf, key: HostId): Promise<Result<HostSurvey, NoSession>> {
  const script = `${TOOL_PATH}\n${readFileSync(FLAKE_FUNCTIONS, "utf8")}${SURVEY_SCRIPT}`;
  const answer = await askHost(sessionOf, key, {
    script,
    words: [],
    timeoutMs: SURVEY_MS,
    openingMs: OPENING_MS,
  });
  if (!answer.ok) return err(answer.error.noSession ?? answer.error);
  const survey = parseSurvey(answer.value.stdout);
  return survey === null ? err({ why: say.noSurvey }) : ok(survey);
}

/** Reads the state of these hosts as `collect` does; one whose addresses cannot be read, as on macOS, is left out. */
export async function inspect(
  { sessionOf }: InitLogins,
  machines: readonly Pick<Machine, "key" | "destination" | "survey">[],
): Promise<readonly Machine[]> {
  const distinct = [...new Map(machines.map((machine) => [machine.key, machine])).values()];
  const { files } = await collectSnapshot({
    queriesDns: true,
    sessionOf,
    hosts: distinct.map(({ key }) => key),
    segments: [],
  });
  const byFolder = groupBy(files, ([path]) => /^hosts\/[^/]*\//.exec(path)?.[0] ?? "");
  return distinct.flatMap((machine) => {
    const folder = `hosts/${machine.key}/`;
    const own = [...(byFolder.get("") ?? []), ...(byFolder.get(folder) ?? [])];
    const reading = readCollected({ files: new Map(own), hosts: [] }, "");
    const state = reading.ok ? reading.value.snapshot.hosts.get(machine.key) : undefined;
    const named = own.flatMap(([path, text]): readonly (readonly [string, string])[] =>
      path.startsWith(folder) ? [[path.slice(folder.length), text]] : [],
    );
    return state === undefined || inBothFamilies(state).addresses.length === 0
      ? []
      : [{ ...machine, state: withPorts(state, machine.survey), files: new Map(named) }];
  });
}

/** Adds their connections and listeners to these hosts' states and files. */
export async function withTraffic(
  { sessionOf }: InitLogins,
  machines: readonly Machine[],
  traces?: EndedRun,
): Promise<readonly Machine[]> {
  const states = machines.map(({ state }) => state);
  const found = await collectTraffic(sessionOf, states, traces);
  return machines.map((machine) => {
    const traffic = found.get(machine.key);
    return traffic === undefined
      ? machine
      : {
          ...machine,
          state: { ...machine.state, traffic },
          files: new Map(machine.files).set(TRAFFIC_FILE, renderTraffic(traffic)),
        };
  });
}

/**
 * Adds the scan for hard-coded addresses to these hosts' files. Hosts whose kubectl lists the same nodes, including themselves, are
 * servers of one cluster.
 */
export async function withPins(
  { sessionOf }: InitLogins,
  machines: readonly Machine[],
): Promise<readonly Machine[]> {
  const clusters = new Map<string, HostId[]>();
  for (const machine of machines) {
    const { nodes } = machine.survey.kubernetes;
    if (nodes.some((node) => isNode(machine, node)))
      cached(clusters, nodes.map(({ name }) => name).join(" "), () => []).push(machine.key);
  }
  const hosts = machines.map(({ key }) => key);
  const pins = await scanForPins({ sessionOf, hosts, clusters: [...clusters.values()] });
  return machines.map((machine) => ({
    ...machine,
    files: new Map([...machine.files, ...(pins.get(machine.key)?.files ?? [])]),
  }));
}
