import { readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
import {
  evaluateWrites,
  type MemberRecord,
  parseRestarts,
  parseWrites,
  type Verdict,
} from "./evaluate-writes.js";
import type { RenumberLab } from "./renumber-lab.js";

/** Writers that run. */
export interface Writers {
  /** Covers the time since the start or the last verdict; the writers continue. Needs a quorum. */
  readonly verdict: () => Promise<Verdict>;
  /** Restarts a server's member without any change and returns its downtime in seconds. Starts a new period, as `verdict` does. */
  readonly plainRestart: (host: string) => Promise<number>;
}

const LOG = "/var/log/writer";

/** Starts a writer on each server, as a unit that a reboot starts again; resolves when each has been answered. */
export async function startWriters(lab: RenumberLab, loopback = "127.0.0.1"): Promise<Writers> {
  await Promise.all(lab.servers.map(({ name }) => lab.sh(name, installScript(lab.tls, loopback))));
  let from = now();
  const verdict = async (): Promise<Verdict> => {
    const span = { from, to: now() };
    from = span.to;
    const members = await Promise.all(lab.servers.map(({ name }) => recordOf(lab, name, span)));
    return evaluateWrites(members, { ...span, stored: await storedKeys(lab) });
  };
  const plainRestart = async (host: string): Promise<number> => {
    from = now();
    await lab.sh(host, `timeout 180 systemctl restart ${memberUnit(lab)}`);
    await lab.waitForEtcd();
    await sleep(1000);
    const restart = (await verdict()).away.find((each) => each.host === host);
    if (restart === undefined) throw new Error(`the journal of ${host} has no restart`);
    return restart.seconds;
  };
  return { verdict, plainRestart };
}

/** RKE2's member outlives its service. */
function memberUnit({ given }: RenumberLab): string {
  return given.distribution === "k3s" ? "k3s.service" : "static-pod-etcd.service";
}

function now(): number {
  return Date.now() / 1000;
}

function installScript(tls: string, loopback: string): string {
  return `
cat > /usr/local/lib/writer.py <<'END OF FILE'
${readFileSync(new URL("writer.py", import.meta.url), "utf8")}
END OF FILE
mkdir -p /usr/local/lib/systemd/system/multi-user.target.wants
cat > /usr/local/lib/systemd/system/writer.service <<'END OF FILE'
[Service]
ExecStart=/usr/bin/python3 /usr/local/lib/writer.py ${tls} ${loopback}
StandardOutput=append:${LOG}
StandardError=journal
END OF FILE
ln -s ../writer.service /usr/local/lib/systemd/system/multi-user.target.wants/
systemctl start writer
timeout 50 sh -c 'until grep -qs ^acknowledged ${LOG}; do sleep 0.1; done'`;
}

async function recordOf(
  lab: RenumberLab,
  host: string,
  { from, to }: { readonly from: number; readonly to: number },
): Promise<MemberRecord> {
  const writes = parseWrites(await lab.sh(host, `cat ${LOG}`));
  const restarts = parseRestarts(await lab.sh(host, `journalctl -q -o short-unix UNIT=${memberUnit(lab)}`));
  return {
    host,
    writes: writes.filter(({ ended }) => ended >= from && ended <= to),
    restarts: restarts.filter((restart) => restart.to >= from && restart.from <= to),
  };
}

/** Reads from any member that has a leader. */
async function storedKeys(lab: RenumberLab): Promise<ReadonlySet<string>> {
  const asked = lab.servers.map(({ name }) =>
    lab.etcdctl(name, "get", "--prefix", "--keys-only", "/writer/"),
  );
  return new Set((await Promise.any(asked)).split("\n"));
}
