import { existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, it, onTestFailed } from "vitest";
import { buildPointsman } from "../repository/built.js";
import { ROOT } from "../repository/root.js";
import { SmallHome } from "../small-home/small-home.js";
import { FOREIGN } from "./daemon-platforms.js";
import { type Answer, type Change, sha256, stageChange } from "./test-host.js";

const KEYFILES = "/etc/NetworkManager/system-connections";
const HOSTS = ["n1", "n2", "n3"] as const;

const FLEET = `version: 1
name: small
operator: desk
hosts:
  n1: { os: debian, ssh: root@n1, configuration: [{ networkmanager: n1/keyfiles }] }
  n2: { os: ubuntu, ssh: root@n2, configuration: [{ netplan: n2/netplan }] }
  n3: { os: debian, ssh: root@n3, configuration: [{ networkmanager: n3/keyfiles }] }
  desk: { role: other, os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24, 10.7.0.254/24] } } }
segments:
  main: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: n3, link: eth0 }, { host: desk, link: eth0 }, { host: gw, link: lan }] }
`;

const IPV4 = (number: number): string =>
  `[ipv4]\nmethod=manual\naddress1=10.7.0.${number}/24,10.7.0.1\nroute1=10.88.0.0/16,10.7.0.1\n`;

/** A NIC whose file has no UUID and an unusual name, netplan's profile, and a bridge. */
const home = new SmallHome("nmhome", {
  "pointsman.yaml": FLEET,
  "n1/keyfiles/Wired connection 1": `[connection]\ntype=ethernet\ninterface-name=eth0\n${IPV4(11)}`,
  "n2/netplan/50-cloud-init.yaml": `network:
  version: 2
  renderer: NetworkManager
  ethernets:
    eth0:
      addresses: [10.7.0.12/24]
      routes:
        - { to: default, via: 10.7.0.1 }
        - { to: 10.88.0.0/16, via: 10.7.0.1 }
`,
  "n3/keyfiles/br0.nmconnection": `[connection]\nid=br0\nuuid=0b0b0b0b-1111-4222-8333-444444444444\ntype=bridge\ninterface-name=br0\n[bridge]\nstp=false\n${IPV4(13)}`,
  "n3/keyfiles/port.nmconnection":
    "[connection]\ntype=ethernet\ninterface-name=eth0\nmaster=br0\nslave-type=bridge\n",
  "change.yaml": "version: 1\nchanges:\n  - hosts: [n1, n2, n3]\n    prefix: 16\n    gateway: 10.7.0.254\n",
});

/** Mimics `kubectl -o jsonpath` for a cluster whose gateway is a Talos node. */
const KUBECTL = `#!/bin/sh
case "$*" in *" get nodes "*) printf 'node\\ttalos-1\\t10.7.0.1\\t\\tv1.31.2\\t\\t{}\\tTalos (v1.9.0)\\n' ;; esac
`;

beforeAll(async () => {
  buildPointsman();
  await home.open();
}, 900_000);
afterAll(() => home.remove(), 300_000);

async function must(...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await home.run(...words);
  expect(code, `${words.join(" ")}\n${stdout}${stderr}`).toBe(0);
  return stdout + stderr;
}

async function plan(): Promise<void> {
  await must("collect", "--ssh-config", home.sshConfig);
  await must("plan", "--change", "change.yaml", "-o", "plan.json");
}

function onAll(script: (link: string, index: number) => string): Promise<readonly string[]> {
  return Promise.all(
    HOSTS.map((host, index) => home.on(host, script(host === "n3" ? "br0" : "eth0", index))),
  );
}

function networks(): Promise<readonly string[]> {
  return onAll(
    (link) => `ip -o -4 addr show dev ${link} | sed 's/valid_lft.*//'; ip -4 route | sort; ip -4 rule`,
  );
}

async function ownNetworks(): Promise<readonly string[]> {
  return (await networks()).map((text) =>
    text.replaceAll(/^.*(?:10\.7\.0\.10|10\.42\.7\.|10\.99\.).*\n/gm, ""),
  );
}

function addForeign(): Promise<readonly string[]> {
  return onAll((link, index) =>
    FOREIGN.replaceAll("eth0", link)
      .replace("10.9.0.77", "10.7.0.1")
      .replace("10.9.0.100", `10.7.0.10${index}`),
  );
}

/** Longer than the six seconds for which NetworkManager ignores carrier loss. */
async function cableOutAndIn(): Promise<void> {
  for (const host of HOSTS) await must("lab", "cut", "small", host, "eth0");
  await onAll(() => "sleep 8");
  for (const host of HOSTS) await must("lab", "heal", "small", host, "eth0");
  await onAll(() => "sleep 4");
}

const TROUBLES: readonly (readonly [string, () => Promise<unknown>])[] = [
  ["a cable was out", cableOutAndIn],
  ["the daemon started again", () => onAll(() => "systemctl restart NetworkManager; nm-online -qs; sleep 2")],
  ["a reboot", () => home.reboot(HOSTS).then(() => onAll(() => "nm-online -qs"))],
];

async function staysThrough(troubles: typeof TROUBLES): Promise<void> {
  const before = await ownNetworks();
  for (const [behind, happens] of troubles) {
    await happens();
    expect({ behind, networks: await ownNetworks() }).toEqual({ behind, networks: before });
  }
}

/** Runs a command while the desk pings each host every 10 ms. No ping may be lost, nor any state added by other software. */
async function withoutLoss(...words: readonly string[]): Promise<string> {
  await home.on("desk", "rm -f /tmp/stop");
  const pings = "fping -q -c 100 -p 10 -i 1 -t 2000 10.7.0.11 10.7.0.12 10.7.0.13 2>&1";
  const asking = home.on("desk", `for n in $(seq 900); do [ -e /tmp/stop ] || ${pings}; done; :`);
  const said = await must(...words, "--yes", "--ssh-config", home.sshConfig).finally(() =>
    home.on("desk", "touch /tmp/stop").then(() => asking),
  );
  const rounds = [...(await asking).matchAll(/= (\d+)\/(\d+)\//g)];
  const [sent = 0, received] = [1, 2].map((at) => rounds.reduce((sum, round) => sum + Number(round[at]), 0));
  process.stdout.write(`${words[0]}: ${received} of ${sent} echoes\n`);
  expect(sent).toBeGreaterThan(0);
  expect(received).toBe(sent);
  for (const network of await networks())
    expect(network).toMatch(/10\.7\.0\.10.*10\.42\.7\.0.*10\.99\.0\.0/s);
  return said;
}

const PATHS = {
  n1: `${KEYFILES}/Wired connection 1`,
  n2: "/etc/netplan/50-cloud-init.yaml",
  n3: `${KEYFILES}/br0.nmconnection`,
};

/** Runs a subcommand of the host program that `apply` installed. */
async function tell(host: string, words: readonly string[], input = ""): Promise<Answer> {
  const said = await home.on(
    host,
    `sh /var/lib/pointsman/pointsman-host ${words.join(" ")} 2>&1; echo $?`,
    input,
  );
  return { code: Number(said.split("\n").at(-1)), stdout: said, stderr: "" };
}

/** Stages a change that moves the static route to a new network, arms it and returns the answer. */
async function arm(host: keyof typeof PATHS, id: string, more: Change["persist"] = []): Promise<Answer> {
  const old = (await home.on(host, `cat '${PATHS[host]}'; echo .`)).slice(0, -1);
  const [link, metric] = host === "n3" ? ["br0", "425"] : ["eth0", "100"];
  const route = (subcommand: string, to: string) =>
    [
      "ip",
      "route",
      subcommand,
      to,
      "via",
      "10.7.0.1",
      "dev",
      link,
      "proto",
      "static",
      "metric",
      metric,
    ] as const;
  await stageChange((words, input) => tell(host, words, input), id, {
    forward: [route("add", "10.89.0.0/16"), route("del", "10.88.0.0/16")],
    revert: [route("add", "10.88.0.0/16"), route("del", "10.89.0.0/16")],
    persist: [
      { kind: "file", path: PATHS[host], before: sha256(old), text: old.replace("10.88.", "10.89.") },
      ...more,
      { kind: "check", platform: host === "n2" ? "netplan" : "networkmanager" },
    ],
  });
  return tell(host, ["arm", id, "900"]);
}

async function switchAll(id: string): Promise<void> {
  for (const host of HOSTS) {
    expect(await arm(host, id)).toMatchObject({ code: 0 });
    expect(await tell(host, ["switch", id])).toMatchObject({ code: 0 });
  }
  for (const network of await ownNetworks()) expect(network).toMatch(/^(?!.*10\.88\.).*10\.89\./s);
}

const BRIDGES = `version: 1
changes:
  - { hosts: [n1, n2], bridge: { name: br0, ports: [eth0] } }
  - { hosts: n3, remove: br0, moveTo: eth0 }
`;

/** The routes of each host, and the profile that is active on each link. */
function wiring(): Promise<readonly string[]> {
  return onAll(() => "ip -4 route | sort; nmcli -t -f DEVICE,STATE,CON-UUID device | grep -v ^lo: | sort");
}

describe("Hosts with NetworkManager", () => {
  let old: readonly string[] = [];

  it("are found with the files that configure them, and without a secret", async () => {
    const tunnel = "[connection]\ntype=pppoe\nautoconnect=false\n[pppoe]\nusername=me\npassword=S3cr3t\n";
    await home.on("n1", `umask 077; cat >${KEYFILES}/dsl.nmconnection; nmcli connection reload`, tunnel);
    await home.on("n1", "cat >/usr/bin/kubectl; chmod +x /usr/bin/kubectl; ping -c1 10.7.0.1", KUBECTL);
    const init = [process.execPath, join(ROOT, "bin/pointsman"), "init", "root@n1", "root@n2", "root@n3"];
    const inFolder = ["sh", "-c", 'mkdir found && cd found && exec "$@"', "sh"] as const;
    expect(await home.atDesk([...inFolder, ...init, "--ssh-config", home.sshConfig])).toMatchObject({
      code: 0,
    });
    await home.on("n1", "rm /usr/bin/kubectl");
    const read = (path: string): string => readFileSync(join(home.desk, "found", path), "utf8");
    expect(read("pointsman.yaml").match(/(?:networkmanager|netplan): \.?\/?hosts/g)).toHaveLength(3);
    expect(read("pointsman.yaml")).toMatch(/No login: it runs Talos.*talos-1:/s);
    expect(read(`hosts/n1${KEYFILES}/dsl.nmconnection`)).toContain("password=secret-not-copied");
    expect(read(`hosts/n1${KEYFILES}/Wired connection 1`)).toContain("address1=10.7.0.11/24");
  });

  it("are left alone if another profile shadows the changed file", async () => {
    old = await ownNetworks();
    await plan();
    await home.on("n3", "nmcli connection modify --temporary br0 ipv4.dns 10.7.0.1");
    const refused = await home.run(
      "apply",
      "plan.json",
      "--yes",
      "--guarded",
      "--ssh-config",
      home.sshConfig,
    );
    await home.reboot(["n3"]);
    await home.on("n3", "nm-online -qs");
    expect(refused.stdout + refused.stderr).toContain("NetworkManager manages `br0`");
    expect(await ownNetworks()).toEqual(old);
  });

  it("have the new network for good after `apply`", async () => {
    await addForeign();
    await plan();
    expect(await withoutLoss("apply", "plan.json", "--guarded", "--log-watch", "0")).toMatch(/^Done: /m);
    for (const network of await ownNetworks())
      expect(network).toMatch(/\/16 brd.*default via 10\.7\.0\.254/s);
    expect(
      await home.on("n1", `stat -c %a ${KEYFILES}/Wired*; ls /run/NetworkManager/system-connections`),
    ).toMatch(/^600(?!.*pointsman)/s);
    await staysThrough(TROUBLES);
  });

  it("have the old network for good after `rollback`", async () => {
    await addForeign();
    expect(await withoutLoss("rollback")).toMatch(/^Rolled back: /m);
    expect(await ownNetworks()).toEqual(old);
    await staysThrough(TROUBLES);
  });

  it("have the new network in their window, and the old one once rolled back", async () => {
    await switchAll("window-p1");
    await staysThrough(TROUBLES.slice(0, 2));
    for (const host of HOSTS) expect(await tell(host, ["revert", "window-p1"])).toMatchObject({ code: 0 });
    expect(await ownNetworks()).toEqual(old);
    await staysThrough(TROUBLES.slice(0, 2));
  });

  it("have the old network after a reboot in their window", async () => {
    await switchAll("window-p2");
    await TROUBLES[2]?.[1]();
    expect(await ownNetworks()).toEqual(old);
  });

  it("gain or lose a bridge for good, with its profile, and roll that back", async () => {
    onTestFailed(async () => {
      process.stdout.write(
        (await onAll(() => "journalctl -b -o cat -u NetworkManager | tail -n 150; ip addr")).join("\n"),
      );
    });
    const before = await wiring();
    writeFileSync(join(home.desk, "change.yaml"), BRIDGES);
    await plan();
    await must(
      "apply",
      "plan.json",
      "--guarded",
      "--log-watch",
      "0",
      "--sync",
      "--yes",
      "--ssh-config",
      home.sshConfig,
    );
    const after = await wiring();
    expect(after.map((text) => /default via \S+ dev (\w+)/.exec(text)?.[1])).toEqual(["br0", "br0", "eth0"]);
    expect(await home.on("n1", `stat -c %a ${KEYFILES}/br0.nmconnection`)).toBe("600");
    const synced = HOSTS.filter((host) => existsSync(join(home.desk, host, "keyfiles/br0.nmconnection")));
    expect(synced).toEqual(["n1"]);
    await TROUBLES[2]?.[1]();
    expect(await wiring()).toEqual(after);
    await must("rollback", "--yes", "--ssh-config", home.sshConfig);
    expect(await wiring()).toEqual(before);
  });

  it("refuse a new keyfile without a UUID, and one that NetworkManager does not read", async () => {
    const added = { kind: "file", path: `${KEYFILES}/new.nmconnection`, before: null, text: "" } as const;
    expect((await arm("n1", "other-p1", [added])).stdout).toContain("needs a `uuid`");
    await home.on("n1", `chmod 644 '${PATHS.n1}'; nmcli connection reload`);
    expect((await arm("n1", "other-p2")).stdout).toContain("it needs owner root, mode 0600");
  });
});

it.each([".nmconnection", ""])(
  "A reload starts a new profile whose name ends in %j, and leaves an active one alone",
  async (ending) => {
    const file = `${KEYFILES}/idle${ending}`;
    const addAndReload = (lines: string): Promise<string> =>
      home.on(
        "n1",
        `umask 077; echo '${lines}' >>${file}; nmcli connection reload; sleep 5; ip -o -4 addr show dev br9`,
      );
    const profile =
      "[connection]\ntype=bridge\ninterface-name=br9\n[bridge]\nstp=false\n[ipv4]\nmethod=manual";
    try {
      expect(await addAndReload(`${profile}\naddress1=10.66.0.1/24`)).toContain("10.66.0.1/24");
      expect(await addAndReload("address2=10.67.0.1/24")).not.toContain("10.67.0.1/24");
    } finally {
      await home.on("n1", `nmcli connection delete filename ${file}`);
    }
  },
  120_000,
);
