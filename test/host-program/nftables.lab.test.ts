import { chmodSync, writeFileSync } from "node:fs";
import { expect, test } from "vitest";
import { findActivations } from "#plan/activation/index.js";
import { applied, guarded, must } from "./guarded-host.js";
import { DASH, openHost, type TestHost } from "./test-host.js";

const it = test.extend<{ host: TestHost }>({
  host: async ({ onTestFinished }, use) => {
    const host = await openHost(DASH, { POINTSMAN_NEVER_BOOTS: "1" });
    onTestFinished(host.close);
    const unit = `#!/bin/sh\necho 'ExecStart={ argv[]=/sbin/nft -f ${host.dir}/main.conf ; }'\n`;
    writeFileSync(`${host.dir}/bin/systemctl`, unit);
    chmodSync(`${host.dir}/bin/systemctl`, 0o755);
    await use(host);
  },
});

/** Loads a main file that includes `before`, and returns the change of that included file. */
async function prepare(host: TestHost, main: string, before: string, after: string) {
  const [at, path] = ["/etc/nftables/site.nft", `${host.dir}/site.nft`];
  writeFileSync(path, before);
  writeFileSync(`${host.dir}/main.conf`, main.replace("SITE", `include "${host.dir}/*.nft"`));
  await host.sh(`nft -f ${host.dir}/main.conf`);
  const activations = findActivations({ os: "debian", files: [{ at, before, after }] }).activations.map(
    (each) => JSON.parse(JSON.stringify(each).replaceAll(at, path)),
  );
  return guarded("", "", { files: [{ path, text: after }], activations });
}

const chain = (name: string, ...rules: string[]): string =>
  `chain ${name} { type filter hook input priority 0; policy accept; ${rules.join("; ")}; }`;
const filter = (...parts: string[]): string => `table ip filter {\n${parts.join("\n")}\n}\n`;
const ports = async (host: TestHost) => (await host.sh("nft list ruleset")).match(/\b54\d\d\b/g)?.sort();

it("A rule, chain or set element that leaves a shared table is unloaded, and comes back on rollback", async ({
  host,
}) => {
  const set = (elements: string): string => `set open { type inet_service; elements = { ${elements} }; }`;
  const change = await prepare(
    host,
    `table inet other { ${chain("in", "iif e0 tcp dport 5400 accept")}; }\nSITE\n`,
    filter(
      set("5401, 5402"),
      chain("input", "tcp dport 5432 accept", "tcp dport @open accept"),
      chain("gone", "tcp dport 5403 drop"),
    ),
    filter(set("5401"), chain("input", "tcp dport @open accept")),
  );
  const before = await ports(host);
  await applied(host, change);
  expect(await ports(host)).toEqual(["5400", "5401"]);
  expect(await host.sh("nft list ruleset")).not.toContain("gone");
  await must(host, "revert run-p1");
  expect(await ports(host)).toEqual(before);
});

it("The rules of others outlast a shared chain's reload and an old `flush ruleset`", async ({ host }) => {
  const rule = (port: number): string => filter(chain("INPUT", `tcp dport ${port} accept`));
  const change = await prepare(host, "flush ruleset\nSITE\n", rule(5432), rule(5433));
  await host.sh("nft add chain ip filter KUBE-FIREWALL; nft insert rule ip filter INPUT jump KUBE-FIREWALL");
  await applied(host, change);
  expect(await ports(host)).toEqual(["5433"]);
  expect(await host.sh("nft list chain ip filter INPUT")).toContain("jump KUBE-FIREWALL");
});

it("A file that the unit does not load is refused before anything changes", async ({ host }) => {
  await host.stage("run-p1", await prepare(host, "\n", "", filter(chain("input", "accept"))));
  expect((await host.run(["armable", "run-p1"])).stdout).toContain("main.conf, which does not include");
});

it("So is a change beside a file that does not parse", async ({ host }) => {
  await host.stage("run-p1", await prepare(host, "SITE\n", "", filter(chain("input", "accept"))));
  writeFileSync(`${host.dir}/other.nft`, "tabel inet other\n");
  expect((await host.run(["armable", "run-p1"])).stdout).toMatch(/invalid: .*other\.nft.*syntax error/);
});

it("A rule that is in the files but was never loaded is refused before anything changes", async ({
  host,
}) => {
  const rules = (port: number): string => filter(chain("input", `tcp dport ${port} accept`));
  const change = await prepare(host, "SITE\n", rules(5432), rules(5433));
  writeFileSync(`${host.dir}/forgotten.nft`, filter(chain("input", "tcp dport 22 drop")));
  await host.stage("run-p1", change);
  expect((await host.run(["armable", "run-p1"])).stdout).toContain(
    "`tcp dport 22 drop` in chain ip filter input",
  );
});

it("A rollback never writes firewalld's table", async ({ host }) => {
  await host.sh(`nft 'table inet firewalld { ${chain("in", "tcp dport 5401 accept")}; }'`);
  await applied(host, guarded("nft add rule inet firewalld in tcp dport 5402 accept"));
  await must(host, "revert run-p1");
  expect(await ports(host)).toEqual(["5401", "5402"]);
});
