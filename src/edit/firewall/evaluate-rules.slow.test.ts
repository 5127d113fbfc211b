import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { runAcceptingAll } from "../../../test/builders/accept-all.js";
import { wrapped } from "../../../test/builders/wrapped.js";
import { type Answer, runHere } from "../../../test/cli/in-process.js";
import { snapshotFiles, writeFiles } from "../../../test/cli/snapshot-files.js";
import {
  type Files,
  folderOf,
  open,
  stanza,
  uci,
  withCluster,
  withIfupdown,
  withOpenwrt,
  ZONES,
} from "../../../test/rule-files/fleets.js";

function run(folder: string, line: string): Promise<Answer> {
  return runHere(folder, line.split(" "));
}

function between(old: Files, young: Files, line: string): Promise<Answer> {
  const folder = folderOf({});
  writeFiles(join(folder, "old"), old);
  writeFiles(join(folder, "new"), young);
  return run(folder, line);
}

const TREES = "plan --fleet old/pointsman.yaml --from old --to new";
const STATES = "plan --snapshot old --to-snapshot new";
const CHANGE = "--fleet pointsman.yaml --change change.yaml";
const MOVE = { "change.yaml": "version: 1\nchanges:\n  - renumber: { a: 10.0.0.7 }\n" };
const MOVED = { a: stanza("eth0", "10.0.0.7", "gateway 10.0.0.1") };
const TRIED = "A safe plan exists";

function admitting(address: string): Files {
  return withIfupdown([`iptables -A FORWARD -s ${address} -j ACCEPT`, "iptables -A FORWARD -i eth0 -j DROP"]);
}

describe("A plan that needs different rules", () => {
  it.each([
    ["an address", { ...admitting("10.0.0.2"), ...MOVE }, "auto"],
    [
      "a port",
      {
        ...withCluster("networking.firewall.allowedTCPPorts = [ 6443 2379 2380 10250 ];", "host-gw"),
        "change.yaml": "version: 1\nchanges:\n  - { cluster: c, flannelBackend: vxlan }\n",
      },
      "full-stop",
    ],
  ])("is refused until they are loaded, and then proved: %s", async (_, files, strategy) => {
    const folder = folderOf(files);
    const plan = `plan ${CHANGE} --strategy ${strategy}`;
    expect(await run(folder, `${plan} --from .`)).toMatchObject({
      code: 3,
      stdout: expect.stringMatching(wrapped(TRIED)),
    });

    await run(folder, `edit ${CHANGE} --rules-only -o first`);

    expect((await run(folder, `${plan} --from first -o plan.json`)).code).toBe(0);
    expect((await run(folder, "prove plan.json")).code).toBe(0);
  });

  it.each([
    ["as its files", "10.0.0.2", "10.0.0.2", { code: 3, stdout: expect.stringMatching(wrapped(TRIED)) }],
    [
      "not yet reloaded",
      "10.0.0.2,10.0.0.7",
      "10.0.0.2",
      { code: 3, stdout: expect.stringContaining("state/hosts/r/iptables-nft.txt:") },
    ],
    ["ahead of its files", "10.0.0.2", "10.0.0.2,10.0.0.7", { code: 0 }],
  ])("uses the rules of a live host that is %s", async (_, written, held, answer) => {
    const folder = folderOf({ ...admitting(written), ...MOVE });
    const state = [...renderSnapshot(open(admitting(held)).network.snapshot)];
    writeFiles(
      join(folder, "state"),
      Object.fromEntries(state.map(([path, text]) => [path, text.replace(/^# at .*\n/gm, "")])),
    );
    expect(await run(folder, `plan ${CHANGE} --snapshot state`)).toMatchObject(answer);
  });

  it("does not advise loading rules first if they block the current addresses", async () => {
    const { code, stdout } = await between(
      admitting("10.0.0.2"),
      { ...admitting("10.0.0.7"), ...MOVED },
      TREES,
    );
    expect(code).toBe(3);
    expect(stdout).toMatch(wrapped("block flows that work now: `w` to `10.0.0.2`, `a` to `10.9.0.2`"));
  });
});

describe("Rules that differ", () => {
  const closing = withIfupdown(["iptables -A FORWARD -s 10.0.0.3 -j DROP"]);

  it("are not loaded if that would end masquerading", async () => {
    const { stdout } = await between(
      withOpenwrt(ZONES),
      withOpenwrt(ZONES.replace("masq '1'", "masq '0'")),
      TREES,
    );
    expect(stdout).toMatch(wrapped("masquerading ends on `r`: `srcnat_wan -j MASQUERADE` is removed"));
    expect(stdout).not.toContain("fw4 reload");
  });

  it("are not loaded if they block internet access through a leased address", async () => {
    const path = "etc/network/interfaces";
    const withUplink = (commands: readonly string[]): Files =>
      withIfupdown([], { [path]: `${withIfupdown(commands)[path]}auto eth2\niface eth2 inet dhcp\n` });
    const shut = withUplink(["iptables -A FORWARD -i eth0 -o eth2 -j DROP"]);
    const { stdout } = await between(withUplink([]), shut, TREES);
    expect(stdout).toMatch(wrapped("--accept lost-internet:r"));
    expect(stdout).not.toMatch(wrapped("load them"));
  });

  it("are refused for what they drop, although nothing else differs", async () => {
    const { code, stdout } = await between(withIfupdown([]), closing, TREES);
    expect(code).toBe(3);
    expect(stdout).toMatch(/^Refused: /);
    expect(stdout).toMatch(
      wrapped(
        "new/etc/network/interfaces:4: firewall rules change on `r`: `FORWARD -s 10.0.0.3 -j DROP` is new.",
      ),
    );
  });

  it("are detected if they are IPv6 rules", async () => {
    const young = withOpenwrt(ZONES + uci("rule src=wan family=ipv6 target=ACCEPT"));
    expect((await between(withOpenwrt(ZONES), young, TREES)).stdout).toMatch(/^Guarded.*fw4 reload/s);
  });

  it("are refused where the next boot of a live host would close a port of the cluster", async () => {
    const folder = folderOf(withCluster(""));
    const route =
      'networking.interfaces.eth0.ipv4.routes = [ { address = "10.7.0.0"; prefixLength = 24; via = "10.0.0.254"; } ];';
    writeFiles(join(folder, "new"), withCluster(`networking.firewall.enable = true; ${route}`));
    writeFiles(
      join(folder, "state"),
      Object.fromEntries(renderSnapshot(open(withCluster("")).network.snapshot)),
    );
    const line = "plan --fleet pointsman.yaml --snapshot state --to new";
    expect(await run(folder, line)).toMatchObject({
      code: 3,
      stdout: expect.stringMatching(wrapped("the cluster needs: TCP 6443 on `s2`")),
    });
    expect((await runAcceptingAll((more) => run(folder, [line, "--guarded", ...more].join(" ")))).code).toBe(
      0,
    );
  });

  it("are refused for what they will drop, and listed under the plan if that is accepted", async () => {
    const [before, after] = [withIfupdown([]), { ...closing, ...MOVED }];
    expect((await between(before, after, TREES)).code).toBe(3);
    const { code, stdout } = await runAcceptingAll((more) =>
      between(before, after, [TREES, "--guarded", ...more].join(" ")),
    );
    expect(code).toBe(0);
    expect(stdout).toMatch(/^Guarded: /);
    expect(stdout).toMatch(wrapped("No longer reachable: `10.9.0.0/24` from `b`"));
  });
});

describe("`--strict`", () => {
  const forwarding = (to: string): Files =>
    withIfupdown([`iptables -t nat -A PREROUTING -p tcp --dport 443 -j DNAT --to-destination ${to}`]);
  const exporting = (...clients: readonly string[]): Files => ({
    ...withIfupdown([]),
    "nas/exports": `/srv ${clients.map((client) => `${client}(rw)`).join(" ")}\n`,
  });

  it.each([
    ["rule", forwarding("10.0.0.2"), forwarding("10.0.0.7"), "etc/network/interfaces:4"],
    ["pin", exporting("10.0.0.2"), exporting("10.0.0.2", "10.0.0.7"), "`nas/exports:1` has `10.0.0.2`"],
  ])(
    "refuses a %s that refers to a removed address, until the target fixes it",
    async (kind, old, fixed, place) => {
      const line = `${TREES} --strict`;
      const refused = await between(old, { ...old, ...MOVED }, line);
      expect([refused.code, refused.stdout + refused.stderr]).toEqual([
        3,
        expect.stringMatching(wrapped(place)),
      ]);
      const { code, stderr } = await between(
        old,
        { ...fixed, ...MOVED },
        `${line} --guarded --allow-guarded`,
      );
      expect(stderr).not.toContain(place);
      // The forwarded port has no target between the move and the new rule.
      if (kind === "rule") expect(stderr).toMatch(wrapped("will be interrupted"));
      else expect(code).toBe(0);
    },
  );
});

describe("Between snapshots", () => {
  const saved = (...rules: readonly string[]): string =>
    `*filter\n:INPUT ACCEPT [0:0]\n:KUBE-X - [0:0]\n-A INPUT -j KUBE-X\n${rules.join("\n")}\nCOMMIT\n`;
  const holding = (...rules: readonly string[]): Files => ({
    ...snapshotFiles(),
    "hosts/h1/iptables-legacy.txt": saved(...rules),
  });

  it.each([
    ["KUBE-X", 0],
    ["INPUT", 3],
  ])("a new rule in %s exits %i", async (chain, code) => {
    expect((await between(holding(), holding(`-A ${chain} -d 10.43.0.9/32 -j DROP`), STATES)).code).toBe(
      code,
    );
  });

  it("rules and sets of every backend are reported if their address is removed, but not those of kube-proxy", async () => {
    const table = { family: "inet", table: "t" };
    const test = { op: "==", left: { payload: { protocol: "ip", field: "saddr" } }, right: "@good" };
    const nftables = [
      { table: { family: "inet", name: "t" } },
      { set: { ...table, name: "good", type: "ipv4_addr", elem: ["10.0.0.2"] } },
      { chain: { ...table, name: "in", type: "filter", hook: "input", prio: 0, policy: "accept" } },
      { rule: { ...table, chain: "in", handle: 4, expr: [{ match: test }, { accept: null }] } },
    ];
    const old = {
      ...holding(
        "-A INPUT -s 10.0.0.2/32 -j ACCEPT",
        "-A INPUT -s 10.0.0.0/24 -p tcp -j ACCEPT",
        "-A KUBE-X -s 10.0.0.2/32 -j ACCEPT",
      ),
      "hosts/h1/ipset.txt":
        "create s hash:ip\nadd s 10.0.0.2\ncreate f2b-ssh hash:ip\nadd f2b-ssh 10.0.0.2\n",
      "hosts/h1/nft.json": JSON.stringify({ nftables }),
    };
    const young = Object.entries(old).map(([path, text]) => [
      path,
      path.includes("/h2/") ? text.replaceAll('"10.0.0.2"', '"10.0.0.7"') : text,
    ]);

    const { stdout } = await between(old, Object.fromEntries(young), STATES);

    const rest =
      "on `h1` uses an address that the change removes: `10.0.0.2` of `h2` (new: `10.0.0.7`). The current rules do not cover the new address.";
    expect(stdout).toMatch(
      wrapped(
        [
          `(4):`,
          `old/hosts/h1/iptables-legacy.txt:5: \`-s 10.0.0.2/32 -j ACCEPT\` in \`filter INPUT\` ${rest}`,
          `old/hosts/h1/nft.json:1: \`ip saddr @good accept # handle 4\` in \`t in\` ${rest}`,
          `old/hosts/h1/ipset.txt:2: \`10.0.0.2\` in \`ipset s\` ${rest}`,
          "Rules managed by fail2ban also use old addresses, until that software regenerates them.",
        ].join("\n  - "),
      ),
    );
  });
});
