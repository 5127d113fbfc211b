import { HostClient } from "#apply/engine/index.js";
import { DEFAULT_POLICY, type NamedReach, readHostProgram, stateFoldersOf } from "#apply/prepare/index.js";
import { closeAfter, openReachTo } from "#hosts/collect/index.js";
import { inParallel } from "#hosts/probe/index.js";
import { type Failure, type HostId, loginsOf, ok, type Result, STATE_FOLDER } from "#model/index.js";
import { loadFleet, seenFromHere } from "#workspace/index.js";

/** What `uninstall` is asked to do. */
export interface UninstallRequest {
  readonly fleetPath: string;
  readonly reach: NamedReach;
  /** Asked before anything is removed, and only if something would be lost. */
  readonly consent: (losses: readonly UninstallLoss[]) => Promise<boolean>;
}

/** Something on a host that goes with the host program: the rollback of a run, a snapshot of etcd, or the copy of an edited file. */
export interface UninstallLoss {
  readonly host: HostId;
  readonly kind: (typeof LOSS_KINDS)[number];
  /** The run or the path. */
  readonly name: string;
}

const LOSS_KINDS = ["rollback", "snapshot", "edit"] as const;

/** The result for one host. */
export interface UninstalledHost {
  readonly host: HostId;
  readonly outcome: "clean" | "refused" | "unknown";
  /** Follow-up information, or why it was not uninstalled. */
  readonly detail: string;
}

const AT_ONCE = 16;

/**
 * Removes the host program and all its records from each host of a fleet that has no change in progress. The network is not changed.
 * Returns null without consent.
 */
export async function uninstall(
  request: UninstallRequest,
): Promise<Result<readonly UninstalledHost[] | null, Failure>> {
  const loaded = loadFleet(request.fleetPath);
  if (!loaded.ok) return loaded;
  const { reach: way } = request;
  const fleet = seenFromHere(loaded.value.fleet, way);
  const folders = stateFoldersOf(fleet.hosts.map(({ id, os }) => ({ name: id, os })));
  const hostProgram = { ...readHostProgram(), folderOf: (host: HostId) => folders.get(host) ?? STATE_FOLDER };
  const { requestTimeoutMs } = DEFAULT_POLICY;
  const opened = openReachTo(fleet, way.kind === "lab" ? way : { ...way, acceptsNewHostKeys: false });
  return closeAfter(opened, async (reach) => {
    const clients = loginsOf(fleet).map(
      (host) => new HostClient({ host, reach, hostProgram, requestTimeoutMs }),
    );
    const asked = await inParallel(clients, AT_ONCE, async (client) => ({
      client,
      kept: await askKept(client),
    }));
    const losses = asked.flatMap(({ client, kept }) =>
      kept.kind === "done" ? readLosses(client.host, kept.value) : [],
    );
    if (losses.length > 0 && !(await request.consent(losses))) return ok(null);
    return ok(
      await inParallel(asked, AT_ONCE, async ({ client, kept }) =>
        describeReply(client.host, kept.kind === "done" ? await cleanHost(client) : kept),
      ),
    );
  });
}

type Reply = Awaited<ReturnType<HostClient["tell"]>>;

async function askKept(client: HostClient): Promise<Reply> {
  try {
    // An older installed version lacks these subcommands.
    const laid = await client.install();
    return laid.kind === "done" ? await client.look(["kept"]) : laid;
  } finally {
    await client.renew();
  }
}

function readLosses(host: HostId, answer: string): readonly UninstallLoss[] {
  return LOSS_KINDS.flatMap((kind) => {
    const names = answer
      .split("\n")
      .flatMap((line) => (line.startsWith(`${kind} `) ? line.slice(kind.length + 1) : []));
    const distinct = new Set(
      kind === "rollback" ? names.map((record) => record.replace(/-p\d+(?:-r\d+)?$/, "")) : names,
    );
    return [...distinct].map((name) => ({ host, kind, name }));
  });
}

function cleanHost(client: HostClient): Promise<Reply> {
  return client.tell(["uninstall"]).finally(() => client.renew());
}

function describeReply(host: HostId, reply: Reply): UninstalledHost {
  if (reply.kind === "done") return { host, outcome: "clean", detail: noteIn(reply.value) };
  if (reply.kind === "refused" && reply.reason?.code === "claimed")
    return {
      host,
      outcome: "refused",
      detail: `locked by run ${reply.reason.by}; finish it or roll it back first`,
    };
  return { host, outcome: reply.kind === "refused" ? "refused" : "unknown", detail: reply.why };
}

function noteIn(answer: string): string {
  return /^note (.*)$/m.exec(answer)?.[1] ?? "";
}
