import { join } from "node:path";
import { readHostProgram } from "#apply/prepare/index.js";
import {
  type Lab,
  type LabFile,
  type LabHost,
  type LabPlaces,
  type LabSpecification,
  labExec,
  labReach,
  labUp,
} from "#hosts/lab/index.js";
import { type HostId, type HostSession, hostId, linkName } from "#model/index.js";
import { flatHost } from "../lab-hosts/small-lab.js";
import { platformLab } from "../lab-platforms/platform-lab.js";
import { type Answer, type Change, stageChange } from "./test-host.js";

const NAME = "real";
const PROGRAM = readHostProgram().text;

/** A real host of each platform, with the host program where the rollout installs it, and an operator who reaches them over SSH. */
export interface PlatformHosts {
  readonly name: string;
  readonly places: LabPlaces;
  readonly host: (id: string) => RemoteHost;
}

/** One of them. */
export interface RemoteHost {
  /** Carries out `pointsman-host WORDS` in the session that the rollout would have. */
  readonly run: (words: readonly string[], input?: string) => Promise<Answer>;
  /** The same over SSH, in a session that is over when it answers. */
  readonly runOverSsh: (words: readonly string[]) => Promise<Answer>;
  readonly stage: (id: string, change: Change) => Promise<void>;
  /** Runs a script as root on the host. Rejects if it fails. */
  readonly sh: (script: string, input?: string) => Promise<string>;
}

/** Boots all hosts of a fleet in this directory. `files` are put on the host with systemd and ifupdown2. */
export async function bootPlatformHosts(
  places: LabPlaces,
  files: readonly LabFile[],
  folder = "fleet",
): Promise<PlatformHosts> {
  const fleet = await platformLab({
    name: NAME,
    fleet: join(import.meta.dirname, folder, "pointsman.yaml"),
    tree: join(import.meta.dirname, folder, "tree"),
  });
  const lab = await labUp(withOperator(fleet.specification, files), places);
  const remotes = new Map<string, RemoteHost>(
    fleet.specification.hosts.map(({ id }) => [id, remoteHost({ lab, places, id })]),
  );
  const host = (id: string): RemoteHost => {
    const remote = remotes.get(id);
    if (remote === undefined) throw new Error(`no host ${id}`);
    return remote;
  };
  await Promise.all(
    fleet.specification.hosts.map(({ id }) =>
      host(id).sh(`mkdir -p ${folderOf(id)} && cat >${folderOf(id)}/pointsman-host`, PROGRAM),
    ),
  );
  return { name: NAME, places, host };
}

function withOperator(specification: LabSpecification, files: readonly LabFile[]): LabSpecification {
  const operator = flatHost(9);
  const hosts = specification.hosts.map(
    (host): LabHost =>
      host.kind === "systemd" && host.id === hostId("deb")
        ? { ...host, files: [...host.files, ...files] }
        : host,
  );
  const port = { host: operator.id, link: linkName("eth0") };
  return {
    ...specification,
    hosts: [...hosts, operator],
    segments: specification.segments.map((segment) => ({ ...segment, ports: [...segment.ports, port] })),
    operator: operator.id,
  };
}

interface Remote {
  readonly lab: Lab;
  readonly places: LabPlaces;
  readonly id: string;
}

/** OpenWrt keeps /var in memory. */
function folderOf(id: string): string {
  return id === "wrt" ? "/etc/pointsman" : "/var/lib/pointsman";
}

function remoteHost({ lab, places, id }: Remote): RemoteHost {
  const folder = folderOf(id);
  const enter = openSession(labReach(NAME, places), hostId(id));
  const run: RemoteHost["run"] = (words, input = "") =>
    enter(["sh", `${folder}/pointsman-host`, ...words], input);
  return {
    run,
    runOverSsh: (words) => {
      const ssh = ["ssh", "-F", lab.sshConfig ?? "", "-o", "ConnectTimeout=10", id] as const;
      const said = `sh ${folder}/pointsman-host ${words.join(" ")}`;
      return labExec(NAME, "operator", [...ssh, said], { places });
    },
    sh: async (script, input = "") => {
      const done = await enter(["sh", "-ec", script], input);
      if (done.code !== 0) throw new Error(`${id}: ${script}: ${JSON.stringify(done)}`);
      return done.stdout;
    },
    stage: (record, change) => stageChange(run, record, change),
  };
}

/** One session for all commands; another one after a boot. */
function openSession(
  reach: ReturnType<typeof labReach>,
  host: HostId,
): (words: readonly [string, ...string[]], input: string) => Promise<Answer> {
  let opened: HostSession | null = null;
  return async (words, input) => {
    for (let tries = 0; tries < 2; tries += 1) {
      if (opened === null) {
        const session = await reach.open(host, "change");
        if (!session.ok) throw new Error(session.error.why);
        opened = session.value;
      }
      const answer = await opened.run({ words, input, timeoutMs: 60_000 });
      if (answer.kind === "ended") return answer;
      await opened.close();
      opened = null;
    }
    throw new Error(`${host} does not answer ${words.join(" ")}`);
  };
}
