import { err, type HostId, ok, type Result } from "#model/index.js";
import { note, type RunContext, speakTo } from "../rounds/context.js";
import { waitForAll } from "../rounds/keep-trying.js";
import type { HostStep } from "../terms/run-program.js";
import { type OpenConnection, say } from "./messages.js";

/** The addresses that a host gives up. */
export type Release = Pick<HostStep, "host" | "released">;

/** Waits until no connection uses these addresses, and says at the first one how to end the wait. Returns null, or what is left. */
export function awaitConnections(run: RunContext, releases: readonly Release[]): Promise<string | null> {
  let isTold = false;
  return waitForAll(run, "forward", async () => {
    const found = (await Promise.all(releases.map((release) => listConnections(run, release)))).flat();
    const open = found.flatMap((each) => (each.ok ? each.value : []));
    if (open.length > 0 && !isTold) await note(run, "ending-connections", say.endConnections(open));
    isTold ||= open.length > 0;
    return found.map((each) => (each.ok ? say.connection(each.value) : each.error));
  });
}

async function listConnections(
  run: RunContext,
  { host, released = [] }: Release,
): Promise<readonly Result<OpenConnection, string>[]> {
  const found: Result<OpenConnection, string>[] = [];
  for (const address of released) {
    const reply = await speakTo(run, host).client.look(["connections", address]);
    if (reply.kind === "done") found.push(...parseConnections(host, reply.value).map((each) => ok(each)));
    else found.push(err(say.notAsked(host, reply.why)));
  }
  return found;
}

function parseConnections(host: HostId, answer: string): readonly OpenConnection[] {
  return [...answer.matchAll(/^connection (\S+) (\S+) (\S+)/gm)].map(
    ([, local = "", remote = "", program = ""]) => ({ host, local, remote, program }),
  );
}
