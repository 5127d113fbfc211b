import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it } from "vitest";
import type { SessionOf } from "#hosts/probe/index.js";
import { openLocalReach, type Reach } from "#hosts/transport/index.js";
import { hostId } from "#model/index.js";
import { askKubernetes } from "./kubernetes.js";
import { askLogs } from "./logs.js";
import { askUnits } from "./units.js";

const HOST = hostId("h1");

/** Stand-ins for the programs of a k3s server; each prints what the real one does for its arguments. */
const PROGRAMS: Readonly<Record<string, string>> = {
  systemctl: `case $* in
  "list-units --all --plain --no-legend --no-pager k3s*.service rke2-*.service kubelet.service") echo 'k3s.service loaded active running Lightweight Kubernetes' ;;
  "is-active etcd.service") echo inactive; exit 3 ;;
  *) exit 1 ;;
esac`,
  journalctl: `case $CLOSED$* in
  "yes--no-pager -n 0") echo 'Hint: You are currently not seeing messages from other users and the system.' >&2 ;;
  *"-u k3s*.service -u rke2-*.service -u kubelet.service --since @1700000000") printf '%s\\n' 'level=warn msg="prober detected unhealthy status"' 'x "prober detected unhealthy status" y' 'token=K10secret' ;;
  *) exit 1 ;;
esac`,
  kubectl: `case $* in
  *"get nodes"*) printf 'node s1 True\\nnode s2 False\\n' ;;
  *"get pods -A"*) printf 'pod a/b Running true\\npod a/c Pending \\n' ;;
  *) exit 1 ;;
esac`,
};

let folder: string;

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), "ob-programs-"));
  for (const [name, text] of Object.entries(PROGRAMS)) {
    writeFileSync(join(folder, name), `#!/bin/sh\n${text}\n`);
    chmodSync(join(folder, name), 0o755);
  }
});

afterAll(() => {
  rmSync(folder, { recursive: true, force: true });
});

describe.each([["sh"], ["bash"]])("Querying a host with %s", (shell) => {
  let reach: Reach;
  const sessionOf: SessionOf = (host) => reach.open(host, "probe");

  beforeAll(() => {
    reach = openLocalReach(HOST, ["env", `PATH=${folder}:${process.env["PATH"] ?? ""}`, shell]);
  });

  afterAll(async () => {
    await reach.close();
  });

  it("returns its units", async () => {
    const seen = await askUnits(sessionOf, HOST, ["etcd.service"]);
    expect(seen).toMatchObject({
      kind: "seen",
      states: new Map([
        ["k3s.service", "active"],
        ["etcd.service", "inactive"],
      ]),
    });
  });

  it("returns its nodes and pods", async () => {
    expect(await askKubernetes(sessionOf, HOST)).toEqual({
      kind: "seen",
      nodes: ["s1", "s2"],
      unreadyNodes: ["s2"],
      pods: expect.arrayContaining([{ name: "a/c", controller: "a/c", isWell: false }]),
    });
  });

  it("returns its nodes and pods through k3s if kubectl knows no cluster or a different one", async () => {
    const own = mkdtempSync(join(tmpdir(), "ob-k3s-"));
    const k3s = `#!/bin/sh\n[ "$1" = kubectl ] && shift && exec ${folder}/kubectl "$@"\n`;
    writeFileSync(join(own, "k3s"), k3s, { mode: 0o755 });
    writeFileSync(
      join(own, "kubectl"),
      "#!/bin/sh\necho 'connection to localhost:8080 refused' >&2; exit 1\n",
      {
        mode: 0o755,
      },
    );
    const ofK3s = openLocalReach(HOST, ["env", `PATH=${own}:${process.env["PATH"] ?? ""}`, shell]);
    const seen = await askKubernetes((host) => ofK3s.open(host, "probe"), HOST);
    await ofK3s.close();
    rmSync(own, { recursive: true });
    expect(seen).toMatchObject({
      kind: "seen",
      unreadyNodes: ["s2"],
      pods: expect.arrayContaining([{ name: "a/c", controller: "a/c", isWell: false }]),
    });
  });

  it("ignores another cluster that plain kubectl knows while the k3s API server is down", async () => {
    const own = mkdtempSync(join(tmpdir(), "ob-k3s-"));
    writeFileSync(join(own, "k3s"), "#!/bin/sh\nexit 1\n", { mode: 0o755 });
    const path = `PATH=${own}:${folder}:${process.env["PATH"] ?? ""}`;
    const ofK3s = openLocalReach(HOST, ["env", path, shell]);
    const seen = await askKubernetes((host) => ofK3s.open(host, "probe"), HOST);
    await ofK3s.close();
    rmSync(own, { recursive: true });
    expect(seen).toEqual({ kind: "not-measured", why: "kubectl got no response from the API server" });
  });

  it("returns the distress phrases in its journal, but no lines", async () => {
    const logs = await askLogs(sessionOf, HOST, 1_700_000_000);
    expect(logs).toEqual({ kind: "read", counts: new Map([["prober detected unhealthy status", 2]]) });
    expect(await askLogs(sessionOf, HOST, 1)).toEqual({
      kind: "not-measured",
      why: "journalctl failed",
      isHopeless: false,
    });
  });

  it("returns no phrases from a journal that the user cannot read", async () => {
    const path = `PATH=${folder}:${process.env["PATH"] ?? ""}`;
    const closed = openLocalReach(HOST, ["env", path, "CLOSED=yes", shell]);
    const logs = await askLogs((host) => closed.open(host, "probe"), HOST, 1_700_000_000);
    await closed.close();
    expect(logs).toEqual({
      kind: "not-measured",
      why: "permission denied; add the user to the group `systemd-journal`",
      isHopeless: true,
    });
  });
});
