import { execFileSync } from "node:child_process";
import { afterAll, beforeAll, expect, it } from "vitest";
import { writeFiles } from "../cli/snapshot-files.js";
import { SmallHome } from "../small-home/small-home.js";

/** After `apply`, `n1` gets the listed values, `n2` the line for Proxmox VE, `n3` has its networking turned off, and `n4` nothing. */
const HOSTS = ["n1", "n2", "n3", "n4"] as const;
type Host = (typeof HOSTS)[number];

const RENDERED = "/etc/netplan/50-cloud-init.yaml";
const SEED = "/var/lib/cloud/seed/nocloud";
const HOST_KEY = "/etc/ssh/ssh_host_ed25519_key";
/** Debian's cloud-init, and those of its libraries that a lab host lacks. */
const PACKAGES = `cloud-init ${"certifi chardet charset-normalizer configobj idna jinja2 json-pointer jsonpatch markupsafe requests six urllib3".replace(/\S+/g, "python3-$&")}`;

/** Only the seed on the disk is read, so no metadata service is asked. Of the first-boot steps, only that for SSH runs. */
const SET_UP = `set -e
cat >/etc/cloud/cloud.cfg.d/90-lab.cfg <<'END'
datasource_list: [ NoCloud ]
cloud_init_modules: [ssh]
ssh_genkeytypes: [ed25519]
system_info: { network: { renderers: [netplan] } }
END
systemctl -q enable cloud-init-local cloud-init
mkdir -p ${SEED}
echo '#cloud-config' >${SEED}/user-data
cp -p ${HOST_KEY} ${HOST_KEY}.pub /root
rm ${RENDERED}`;

const address = (host: Host): string => `10.7.0.1${host.slice(1)}`;
const OLD = (host: Host): string => `${address(host)}/24 10.7.0.1`;
const NEW = (host: Host): string => `${address(host)}/23 10.7.0.254`;

const home = new SmallHome("cloud", {
  "pointsman.yaml": `version: 1
name: small
operator: desk
hosts:
${HOSTS.map((host) => `  ${host}: { os: debian, configuration: [{ netplan: ${host}/netplan }] }`).join("\n")}
  desk: { os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24, 10.7.0.254/24] } } }
segments:
  main: { ports: [${[...HOSTS, "desk"].map((host) => `{ host: ${host}, link: eth0 }`).join(", ")}, { host: gw, link: lan }] }
`,
  ...Object.fromEntries(
    HOSTS.map((host) => [
      `${host}/netplan/50-cloud-init.yaml`,
      `network: { version: 2, ethernets: { eth0: { addresses: [${address(host)}/24] } } }\n`,
    ]),
  ),
});

function onAll<Result>(act: (host: Host) => Promise<Result>): Promise<readonly Result[]> {
  return Promise.all(HOSTS.map(act));
}

/** Writes the seed's `network-config` from a line such as `ip=10.7.0.11/24,gw=10.7.0.1`, in the format that Proxmox VE uses. */
function configure(host: Host, ipconfig: string): Promise<string> {
  const { ip, gw } = Object.fromEntries(ipconfig.split(",").map((option) => option.split("=")));
  const subnets = [{ type: "static", address: ip, gateway: gw }];
  const text = JSON.stringify({ version: 1, config: [{ type: "physical", name: "eth0", subnets }] });
  return home.on(host, `cat >${SEED}/network-config`, text);
}

/** Reboots all hosts as that instance, and returns the address and gateway of each. */
function bootAs(instance: string): Promise<readonly string[]> {
  return onAll(async (host) => {
    await home.on(host, `echo 'instance-id: ${instance}' >${SEED}/meta-data`);
    await home.reboot([host]);
    expect(await home.on(host, "cat /var/lib/cloud/data/instance-id")).toBe(instance);
    return home.on(
      host,
      `timeout 30 sh -c 'until ip route | grep -q default; do sleep 0.2; done'
      echo $(ip -4 -o address show eth0 | awk '{ print $4 }') $(ip route show default | awk '{ print $3 }')`,
    );
  });
}

/** All that a command prints, as one line. */
async function run(...words: readonly string[]): Promise<string> {
  const { code, stdout, stderr } = await home.runIn("site", ...words);
  expect(code, stdout + stderr).toBe(0);
  return (stdout + stderr).replace(/\s+/g, " ");
}

beforeAll(async () => {
  const download = `apt-get -qq download ${PACKAGES} >&2 && for each in *.deb; do dpkg-deb -x $each root; done && tar -C root -cz .`;
  const files = execFileSync("sh", ["-c", download], { cwd: home.desk, maxBuffer: 1e8, stdio: "pipe" });
  await home.open();
  await onAll(async (host) => {
    await home.on(host, "base64 -d | tar -xz --keep-directory-symlink -C /", files.toString("base64"));
    await home.on(host, SET_UP);
    await configure(host, `ip=${address(host)}/24,gw=10.7.0.1`);
  });
  expect(await bootAs("first")).toEqual(HOSTS.map(OLD));
  // The operator knows the lab's keys.
  await onAll((host) => home.on(host, "cp -p /root/ssh_host_* /etc/ssh && systemctl restart ssh"));
}, 900_000);

afterAll(() => home.remove(), 300_000);

it("a change survives a new instance ID if its advice is followed, and only then", async () => {
  const ssh = ["--ssh-config", home.sshConfig];
  await run("init", ...HOSTS.map((host) => `root@${host}`), ...ssh);
  writeFiles(home.desk, {
    "site/change.yaml": `version: 1\nchanges: [{ hosts: [${HOSTS.join(", ")}], prefix: 23, gateway: 10.7.0.254 }]\n`,
  });
  const planned = await run("plan", "--change", "change.yaml", "-o", "plan.json");
  const applied = await run("apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", ...ssh);
  const adviceFor = (host: Host): string => {
    const [advice = ""] = new RegExp(`${host}: eth0 .*?\\)`).exec(planned) ?? [];
    expect(advice, planned).not.toBe("");
    expect(applied).toContain(advice);
    return advice;
  };

  let source = await home.on("n1", `cat ${SEED}/network-config`);
  for (const [, old, value] of adviceFor("n1").matchAll(/([\d./]+) -> ([\d./]+)/g))
    source = source.replace(`"${old}"`, `"${value}"`);
  await home.on("n1", `cat >${SEED}/network-config`, source);
  await configure("n2", /ipconfig0 = "(.+?)"/.exec(adviceFor("n2"))?.[1] ?? "");
  const [, setting, path] = /write `([^`]+)` to (\S+) on the host/.exec(applied) ?? [];
  expect(path, applied).toBeDefined();
  await home.on("n3", `cat >${path}`, `${setting}\n`);

  expect(await bootAs("first")).toEqual(HOSTS.map(NEW));
  expect(await bootAs("second")).toEqual([NEW("n1"), NEW("n2"), NEW("n3"), OLD("n4")]);
  // The advice warns of this.
  await home.on("n2", `! cmp -s ${HOST_KEY} /root/ssh_host_ed25519_key`);
});
