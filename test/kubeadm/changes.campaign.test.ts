import { appendFileSync, mkdtempSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { setTimeout as sleep } from "node:timers/promises";
import * as fc from "fast-check";
import { afterAll, afterEach, beforeAll, describe, expect, it } from "vitest";
import { KubeadmSite } from "./cluster.js";

const SERVERS = Number(process.env["POINTSMAN_SERVERS"] ?? 3);
const SEED = Number(process.env["POINTSMAN_PROPERTY_SEED"] ?? 1);
const ROLLED_BACK = 4;
const HOUR = 3_600_000;
const NETPLAN = "/etc/netplan/50-lan.yaml";
const RUN = '--yes --state ../state --ssh-config "$SSH_CONFIG"';
const APPLY = `pointsman apply plan.json --guarded ${RUN} --log-watch 1`;

interface Change {
  readonly name: string;
  /** An entry of a change file. */
  readonly entry: string;
  /** The same change of each node's netplan file, for sed. */
  readonly edit: string;
  /** The addresses that no node may name afterwards. */
  readonly gone?: RegExp;
  /** Whether it deletes an address that stays. The kernel then forgets the masqueraded connections, such as those of pods to the API. */
  readonly resets?: true;
  /** The MTU that it gives to the pods. */
  readonly podMtu?: number;
}

const MTU_UP: Change = {
  name: "MTU up",
  entry: "hosts: [role=node, gw, gw2], link: eth0, mtu: 9000",
  edit: "s/eth0:/&\\n      mtu: 9000/",
};
const SUBNET: Change = {
  name: "new subnet",
  entry: "hosts: role=node, renumber: { from: 10.10.0.0/24, to: 10.20.0.0/24 }, gateway: 10.20.0.1",
  edit: "s/10\\.10\\.0/10.20.0/",
  gone: /10\.10\.0\./,
};
const CHANGES: readonly Change[] = [
  SUBNET,
  {
    name: "one address",
    entry: "renumber: { cp1: 10.10.0.31 }",
    edit: "s/0\\.0\\.11/0.0.31/",
    gone: /10\.10\.0\.11/,
  },
  { name: "gateway", entry: "hosts: role=node, gateway: 10.10.0.2", edit: "s/0\\.1$/0.2/" },
  { name: "prefix", entry: "hosts: role=node, prefix: 23", edit: "s,/24],/23],", resets: true },
  MTU_UP,
  {
    name: "MTU down",
    entry: MTU_UP.entry.replace("9000", "1400"),
    edit: MTU_UP.edit.replace("9000", "1400"),
    podMtu: 1400,
  },
];

const folder = mkdtempSync(join(tmpdir(), "kubeadm-campaign-"));
const site = new KubeadmSite({ name: "kc", servers: SERVERS, log: join(folder, "commands.log") });
const table = ["| Change | Duration | Service | Full size | DNS | API |", "|---|---|---|---|---|---|"];

beforeAll(async () => {
  await site.boot();
  for (const router of ["gw", "gw2"])
    await site.on(router, `sed -i -E 's,10.10(.0../24),&\\, 10.20\\1,' ${NETPLAN} && netplan apply`);
  await site.on(
    "w1",
    "echo KUBELET_EXTRA_ARGS=--node-ip=10.10.0.21 >/etc/default/kubelet && systemctl restart kubelet",
  );
  await site.on("w1", "sed -i /mtu/d /etc/cni/net.d/10-pods.conflist");
  await site.sh(`sed -i -E 's/10.10(.0.[12][1-9])/&,10.20\\1/; s/10.10.0.11/&,10.10.0.31/' "$KNOWN_HOSTS"`);
  await site.init();
  await site.awaitHealthy();
}, HOUR);

afterEach(async ({ task }) => {
  if (task.result?.state === "fail") await site.dump();
}, HOUR);

afterAll(async () => {
  process.stdout.write(`\nLost and sent requests; details in ${site.log}\n\n${table.join("\n")}\n`);
  await site.remove();
}, HOUR);

async function plan({ entry, resets }: Change): Promise<void> {
  site.write("change.yaml", `version: 1\nchanges:\n  - { ${entry} }\n`);
  expect(await site.sh("pointsman plan --change change.yaml -o plan.json --state ../state")).not.toContain(
    "Manual steps",
  );
  if (resets) expect(site.read("plan.json")).toContain('"masquerade-reset"');
}

function rollBack(options = ""): Promise<string> {
  return site.sh(`pointsman rollback ${RUN} ${options}`);
}

/** Everything in which a change or its rollback must show. A member ignores `--initial-cluster` once it has joined. */
async function readState(): Promise<string> {
  const script = `ip -4 -br address show eth0; ip route | grep eth0 | sort; cat /sys/class/net/eth0/mtu /sys/class/net/cni0/mtu /etc/cni/net.d/* ${NETPLAN}
    grep -rs '10\\.[12]0\\.0\\.' /etc/kubernetes /etc/default/kubelet | grep -v initial-cluster= | sort
    find /etc/kubernetes -type f | sort | xargs sha256sum
    ss -Htnp state established dport 6443 | awk '/"kube(let|-proxy)"/ { sub(/,.*/, ""); print $4, $5 }' | sort -u`;
  const parts = await Promise.all([
    ...site.nodes.map((node) => site.on(node, script)),
    site.kubectl("get configmaps -A -o yaml | grep '10\\.[12]0\\.0\\.'"),
    site.kubectl("get nodes -o 'jsonpath={..addresses}'"),
    site.kubectl("get endpointslice kubernetes -o 'jsonpath={..addresses}'"),
  ]);
  return parts.join("\n").replace(/@if\d+ */g, " ");
}

/** Adds a row to the table, and returns the most requests that were lost of one kind other than the API's, and of the API's. */
async function measure(label: string, act: () => Promise<unknown>): Promise<readonly [number, number]> {
  const start = Date.now();
  await act();
  const seconds = Math.round((Date.now() - start) / 1000);
  const counts = await site.requests(start);
  const cells = Object.values(counts).map(({ failed, sent }) => `${failed}/${sent}`);
  table.push(`| ${[label, `${seconds} s`, ...cells].join(" | ")} |`);
  appendFileSync(site.log, `${table.at(-1)}\n${JSON.stringify(counts, null, 1)}\n`);
  return [Math.max(counts.service.failed, counts.big.failed, counts.dns.failed), counts.api.failed];
}

/** A restart or a reset may cost each client the one API request that it has in flight. A lone API server is down while it restarts. */
async function expectNoOutage(
  label: string,
  { gone, resets }: Change,
  act: () => Promise<unknown>,
): Promise<void> {
  const [lost, lostOfApi] = await measure(label, act);
  const inFlight = site.nodes.length * ((gone ? SERVERS : 0) + (resets ? 1 : 0));
  expect.soft(lost, label).toBe(0);
  if (SERVERS > 1 || gone === undefined) expect.soft(lostOfApi, label).toBeLessThanOrEqual(inFlight);
  await site.awaitHealthy();
}

/** All interfaces of the nodes and their pods, among them a new pod on each node, have this MTU. */
async function expectMtu(mtu: number): Promise<void> {
  for (const nodeName of site.nodes) {
    const overrides = JSON.stringify({ spec: { nodeName } });
    await site.kubectl(
      `run ${nodeName}-${mtu} --image localhost/lab/busybox:1 --overrides '${overrides}' --command sleep 86400`,
    );
  }
  await site.awaitHealthy();
  const links = "ip -o link show up; for pod in /run/netns/*; do nsenter --net=$pod ip -o link show up; done";
  for (const node of site.nodes) {
    const mtus = await site.on(node, `{ ${links}; } | grep -v LOOPBACK | grep -o 'mtu [0-9]*' | sort -u`);
    expect.soft(mtus.trim(), node).toBe(`mtu ${mtu}`);
  }
}

describe("A kubeadm cluster under load", { timeout: HOUR }, () => {
  it.each(CHANGES)("applies and rolls back: $name", async (change) => {
    const before = await readState();
    await plan(change);
    await expectNoOutage(change.name, change, async () =>
      expect.soft(await site.sh(APPLY)).not.toContain("Manual steps"),
    );
    const after = await readState();
    expect(after).not.toBe(before);
    if (change.gone) expect.soft(after).not.toMatch(change.gone);
    if (change.podMtu) await expectMtu(change.podMtu);
    await expectNoOutage(`${change.name}, rollback`, change, rollBack);
    if (change.podMtu) await expectMtu(1500);
    expect(await readState()).toBe(before);
  });

  it.each(CHANGES)("is audited without a false alarm while pods start and end: $name", async (change) => {
    const pod = {
      restartPolicy: "Never",
      containers: [{ name: "short", image: "localhost/lab/busybox:1", command: ["sleep", "4"] }],
    };
    const spec = { completions: 9999, parallelism: 2, backoffLimit: 9999, template: { spec: pod } };
    const job = JSON.stringify({ apiVersion: "batch/v1", kind: "Job", metadata: { name: "short" }, spec });
    await site.kubectl(`create -f - <<'END'\n${job}\nEND`);
    await plan(change);
    const output = (await site.sh(APPLY)) + (await rollBack());
    const ended = await site.kubectl("get job short -o 'jsonpath={.status.succeeded}'");
    await site.kubectl("delete job short --cascade=foreground");
    await site.awaitHealthy();
    expect(Number(ended)).toBeGreaterThan(4);
    expect(output.replaceAll(/\s+/g, " ")).not.toMatch(/Something else|also undone|[nN]ot compared/);
  });

  it("rolls back after a reboot of a control plane that is half moved", async () => {
    const before = await readState();
    await plan(SUBNET);
    const running = site.attempt("operator", APPLY);
    const moved = "grep -q listen-peer-urls=https://10.20 /etc/kubernetes/manifests/etcd.yaml";
    await site.on("cp1", `timeout 1200 sh -c 'until ${moved}; do sleep 0.2; done'`);
    await site.reboot("cp1");
    expect((await running).code).toBe(ROLLED_BACK);
    await site.awaitHealthy();
    // For two minutes, a request that reuses the port of an unanswered one would go to the rebooted pod's old address.
    for (const node of site.nodes) await site.attempt(node, "conntrack -D -p tcp --state SYN_SENT");
    expect(await readState()).toBe(before);
  });

  it("finishes a renumbering although the controller is killed five times", async () => {
    const before = await readState();
    await plan(SUBNET);
    const phases = Array.from(JSON.parse(site.read("plan.json")).phases, (_, index) => index + 1);
    const random = { seed: SEED, numRuns: 5 };
    const [chosen = []] = await fc.sample(
      fc.noBias(fc.subarray(phases, { minLength: 5, maxLength: 5 })),
      random,
    );
    const delays = await fc.sample(fc.noBias(fc.nat(10)), random);
    const resume = `pointsman resume ${RUN}`;
    await expectNoOutage(`${SUBNET.name}, five kills`, SUBNET, async () => {
      for (const [index, phase] of chosen.entries())
        await site.sh(killed(index === 0 ? APPLY : resume, phase, delays[index] ?? 0), 137);
      await site.sh(resume);
    });
    expect(await readState()).not.toMatch(SUBNET.gone ?? "");
    await expectNoOutage(`${SUBNET.name}, rollback`, SUBNET, rollBack);
    expect(await readState()).toBe(before);
  });

  it.each(CHANGES.toReversed())("is compared with netplan apply: $name", async (change) => {
    const onAll = (script: string) => Promise.all(site.nodes.map((node) => site.on(node, script)));
    const edit = `cp ${NETPLAN} /root/lan && sed -i '${change.edit}' ${NETPLAN} && ! cmp /root/lan ${NETPLAN}`;
    const [, lostOfApi] = await measure(`${change.name}, netplan apply`, async () => {
      await onAll(`${edit} && netplan apply`);
      await sleep(20_000);
    });
    if (change.gone) expect.soft(lostOfApi).toBeGreaterThan(0);
    // netplan leaves an MTU that its files no longer state.
    await onAll(`cp /root/lan ${NETPLAN} && ip link set eth0 mtu 1500 && netplan apply`);
    await site.awaitHealthy(400);
  });
});

/** A script that kills a command some seconds after it has begun a phase. The journals of earlier runs are older than the plan. */
function killed(command: string, phase: number, seconds: number): string {
  return `${command} &
    while kill -0 $! && ! grep -qs -e '-p${phase}"' /dev/null $(find ../state -name 'journal*' -newer plan.json); do sleep 0.2; done
    sleep ${seconds}; kill -9 $!; wait $!`;
}
