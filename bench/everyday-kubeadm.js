import { dirname } from "node:path";
import { PROGRAM, printDocument } from "./parts/booted-lab.js";
import "./typescript/register.js";

/**
 * B19: times `apply` with its default waits for six everyday changes, one after the other, on a real kubeadm cluster, and counts the
 * requests that its pods lose. `POINTSMAN` is another program to measure, `SERVERS` the number of control planes, `KINDS` selects changes,
 * and `LOG` is a file for all output. `OPTIONS` replaces `--guarded`, which release 0.4.0 refuses. Needs root.
 */
const { KubeadmSite } = await import("../test/kubeadm/cluster.js");

const CHANGES = {
  route: "hosts: role=node, routes: { add: [10.77.0.0/16 via 10.10.0.2] }",
  gateway: "hosts: role=node, gateway: 10.10.0.2",
  prefix: "hosts: role=node, prefix: 23",
  dns: "hosts: role=node, dns: { servers: [10.10.0.1] }",
  mtu: "hosts: [role=node, gw, gw2], link: eth0, mtu: 9000",
  address: "renumber: { w1: 10.10.0.31 }",
};
const OPTIONS = process.env["OPTIONS"] ?? "--guarded";
const KINDS = process.env["KINDS"]?.split(",") ?? Object.keys(CHANGES);

/**
 * @param {InstanceType<typeof KubeadmSite>} site
 * @param {string} kind
 * @param {string} entry
 */
async function measure(site, kind, entry) {
  site.write("../change.yaml", `version: 1\nchanges:\n  - { ${entry} }\n`);
  const planned = await site.attempt("operator", "pointsman plan --change ../change.yaml -o ../plan.json");
  if (planned.code !== 0) return { kind, code: planned.code };
  const begun = Date.now();
  const { code } = await site.attempt("operator", `pointsman apply ../plan.json --yes --sync ${OPTIONS}`);
  const seconds = Math.round((Date.now() - begun) / 1000);
  const counts = Object.values(await site.requests(begun));
  await site.awaitHealthy();
  return {
    kind,
    code,
    seconds,
    stated: /The run takes about (\d+ \w+)/.exec(planned.stdout)?.[1],
    lost: counts.reduce((sum, { failed }) => sum + failed, 0),
    sent: counts.reduce((sum, { sent }) => sum + sent, 0),
  };
}

async function measureAll() {
  const servers = Number(process.env["SERVERS"] ?? 1);
  const site = new KubeadmSite({ name: "times", servers, log: process.env["LOG"] ?? "/dev/null" });
  site.variables["PATH"] = `${dirname(process.env["POINTSMAN"] ?? PROGRAM)}:${process.env["PATH"]}`;
  const results = [];
  try {
    await site.boot();
    await site.sh(`sed -i 's/10.10.0.21/&,10.10.0.31/' "$KNOWN_HOSTS"`);
    await site.init();
    for (const [kind, entry] of Object.entries(CHANGES).filter(([name]) => KINDS.includes(name))) {
      results.push(await measure(site, kind, entry));
      process.stderr.write(`${JSON.stringify(results.at(-1))}\n`);
    }
  } finally {
    await site.remove();
  }
  return results;
}

const results = process.env["BENCH_SMOKE"] === undefined ? await measureAll() : [];
printDocument({ id: "B19", bench: "everyday-kubeadm", results });
