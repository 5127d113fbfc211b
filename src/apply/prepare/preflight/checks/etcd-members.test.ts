import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, it } from "vitest";
import { openLocalReach } from "#hosts/transport/index.js";
import { type Cluster, hostId } from "#model/index.js";
import type { CheckContext } from "./check.js";
import { etcdMembers } from "./etcd.js";

/** What `curl` and `systemctl` do on a server. They are scripts, so that the query sent to the host is tested too. */
interface Server {
  readonly curl: string;
  readonly systemctl: string;
}

const RUNS = "echo active";
function member(health: string, isLearner: 0 | 1): Server {
  const curl = `echo '${health}'; echo etcd_server_is_learner ${isLearner}`;
  return { curl, systemctl: RUNS };
}
const HEALTHY = member('{"health":"true"}', 0);
const LEARNER = member('{"health":"true"}', 1);
const FULL = member('{"health":"false","reason":"ALARM NOSPACE"}', 0);
const NO_MEMBER: Server = { curl: "exit 7", systemctl: RUNS };
const STOPPED: Server = { curl: "exit 7", systemctl: "echo inactive; exit 3" };

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), "etcd-members-"));
});
afterEach(() => rmSync(folder, { recursive: true }));

/** What the check finds in a cluster of these servers. */
async function find(...all: readonly Server[]): Promise<readonly string[]> {
  const reaches = all.map((server, index) => {
    const bin = join(folder, `s${index}`);
    mkdirSync(bin);
    for (const [name, text] of Object.entries(server)) {
      writeFileSync(join(bin, name), `#!/bin/sh\n${text}\n`);
      chmodSync(join(bin, name), 0o755);
    }
    const host = hostId(`s${index}`);
    return [host, openLocalReach(host, ["env", `PATH=${bin}:${process.env["PATH"] ?? ""}`, "sh"])] as const;
  });
  const context = {
    clusters: [{ name: "home", servers: reaches.map(([host]) => ({ host })) } as unknown as Cluster],
    sessionOf: (host: string) => reaches.find(([one]) => one === host)?.[1].open(hostId(host), "probe"),
  } as unknown as CheckContext;
  const found = await etcdMembers.look(context);
  for (const [, reach] of reaches) await reach.close();
  return found.map(({ outcome, detail }) => `${outcome}: ${detail}`);
}

describe("Servers whose k3s runs without a member of etcd", () => {
  it("are skipped if all are like that: the cluster keeps its state elsewhere", async () => {
    expect(await find(NO_MEMBER, NO_MEMBER)).toEqual([
      "skipped: No server in cluster `home` has etcd listening on 127.0.0.1:2381, so quorum will not be checked.",
    ]);
  });

  it("are not counted with the members", async () => {
    expect(await find(HEALTHY, HEALTHY, HEALTHY, NO_MEMBER)).toEqual([
      "ok: All 3 etcd members of cluster `home` are healthy.",
    ]);
  });
});

describe("A member of etcd", () => {
  it("that is stopped blocks the run", async () => {
    expect(await find(HEALTHY, STOPPED)).toEqual([
      "failed: etcd is not running on `s1`: nothing listens on 127.0.0.1:2381.",
    ]);
  });

  it("that has no vote yet blocks it too, although it reports itself healthy", async () => {
    expect(await find(HEALTHY, LEARNER)).toEqual([
      "failed: The etcd member on `s1` is a learner, so it does not count towards quorum.",
    ]);
  });

  it("with an etcd alarm is not reported as leaderless", async () => {
    const [found = ""] = await find(HEALTHY, FULL);
    expect(found).toMatch(/^failed: .*`s1`.*ALARM NOSPACE/);
  });
});
