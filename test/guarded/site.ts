import { readFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import type { JournalEntry } from "#apply/engine/index.js";
import { LAB_USER, setUpLogin } from "../builders/lab-login.js";
import { writeFiles } from "../cli/snapshot-files.js";
import {
  type ControllerOrder,
  type RunningController,
  startController,
} from "../rollout-lab/kill-controller.js";
import { HOSTS, SmallHome } from "../small-home/small-home.js";
import type { Harm } from "./harms.js";

const FILES = {
  "pointsman.yaml": `version: 1
name: small
operator: desk
hosts:
  n1: { role: node, os: debian, ssh: ${LAB_USER}@n1, configuration: [{ ifupdown: n1/uplink, at: /etc/network/interfaces.d/10-uplink }, { k3s: n1/config.yaml }] }
  n2: { role: node, os: ubuntu, ssh: ${LAB_USER}@n2, configuration: [{ netplan: n2/netplan }, { k3s: n2/config.yaml }] }
  n3: { role: node, os: debian, ssh: ${LAB_USER}@n3, configuration: [{ networkd: n3/network }, { k3s: n3/config.yaml }] }
  desk: { role: other, os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24] } } }
segments:
  main: { ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: n3, link: eth0 }, { host: desk, link: eth0 }, { host: gw, link: lan }] }
clusters:
  home: { servers: [n1], agents: [n2, n3] }
`,
  "n1/config.yaml": "cluster-init: true\nnode-ip: 10.7.0.11\n",
  "n2/config.yaml": "server: https://10.7.0.11:6443\nnode-ip: 10.7.0.12\n",
  "n3/config.yaml": "server: https://10.7.0.11:6443\nnode-ip: 10.7.0.13\n",
};

/** At each boot: a chain like kube-proxy's, and a resolver that is set from a file that Pointsman does not know. */
const SET_UP = `set -e
echo nameserver 10.7.0.11 >/etc/site.resolv; chown daemon:adm /etc/site.resolv; chmod 640 /etc/site.resolv
ln -sf /run/resolv.conf /etc/resolv.conf
cat >/etc/systemd/system/site.service <<UNIT
[Service]
Type=oneshot
ExecStart=install -m 644 /etc/site.resolv /run/resolv.conf
ExecStart=iptables -t nat -N KUBE-SERVICES
ExecStart=iptables -t nat -A OUTPUT -m comment --comment "kubernetes service portals" -j KUBE-SERVICES
ExecStart=iptables -t nat -A KUBE-SERVICES -d 10.43.0.1 -p tcp --dport 443 -j DNAT --to-destination 10.7.0.11:6443
[Install]
WantedBy=multi-user.target
UNIT
systemctl enable -q --now site`;

/** Read with the hosts' own tools, so that it does not share a mistake with the host program. */
const STATE = `ip -br -4 addr | grep -v ^veth | sed 's/@[^ ]*//' | tr -s ' '
ip -o link | grep -v ': veth' | sed -E 's/^[0-9]+: ([^:@]+).* (mtu [0-9]+) qdisc [^ ]+ (master [^ ]+)?.*/\\1 \\2 \\3/'
ip -4 route | sed -E 's/ proto [a-z]+//'; ip rule
nft list tables; iptables -t nat -S
sysctl -a -r '^net.(core.somaxconn|ipv4.(ip_|icmp_|tcp_syn|conf.(all|eth0)))'
cat /etc/resolv.conf; systemctl is-active nftables ssh | xargs; pgrep -xf 'sleep 600'
find /etc -mindepth 1 ! -name '.pointsman-*' ! -name .updated -printf '%p %m %u:%g %l\\n'
find /etc -type f ! -name '.pointsman-*' ! -name .updated -exec cksum {} +; true`;

/** As short as a guarded gate allows, because most trials wait for it. */
const POLICY = {
  deadlineSeconds: 55,
  requestTimeoutMs: 10_000,
  confirmMarginSeconds: 5,
  activationSeconds: 15,
  logWatchSeconds: 0,
};

/** A run with a fault is not meant to pass its gate, so it need not wait long. */
const FAULT_POLICY = { ...POLICY, deadlineSeconds: 43, requestTimeoutMs: 6000, gateSeconds: 12 };

/** A server and two agents with pods and a DNS server, changed over SSH. `n2` goes first. */
export class GuardedSite extends SmallHome {
  readonly stateFolder = join(this.desk, "..", "state");

  constructor(label: string) {
    super(label, FILES);
  }

  /** @param prepare runs before the snapshot is taken. */
  override async open(prepare?: () => Promise<void>): Promise<void> {
    await super.open();
    await this.on("n1", "systemctl start k3s && systemd-run -q dnsmasq -k -R --local=/#/");
    await Promise.all(HOSTS.map((host) => this.on(host, SET_UP)));
    await Promise.all(["n2", "n3"].map((host) => this.on(host, "systemctl start k3s-agent")));
    await prepare?.();
    await setUpLogin(HOSTS.map((host) => (script, input) => this.on(host, script, input)));
    const collected = await this.run("collect", "--ssh-config", this.sshConfig);
    expect(collected.code, collected.stdout + collected.stderr).toBe(0);
  }

  /** Everything that a rollback must restore, as lines that name their host. */
  async state(): Promise<readonly string[]> {
    const states = HOSTS.map(async (host) =>
      (await this.on(host, STATE)).split("\n").map((line) => `${host}: ${line}`),
    );
    return (await Promise.all(states)).flat();
  }

  /** Writes `plan.json` for a change of all nodes, and returns its text. */
  async plan({ entry, source }: Pick<Harm, "entry" | "source">): Promise<string> {
    const change = JSON.stringify({ version: 1, changes: [{ hosts: "role=node", ...entry }] });
    writeFiles(this.desk, { source, "change.yaml": change });
    const { code, stdout, stderr } = await this.run("plan", "--change", "change.yaml", "-o", "plan.json");
    expect(code, stdout + stderr).toBe(0);
    return stdout;
  }

  /** Starts a controller at the desk. */
  start(verb: ControllerOrder["verb"], kill: ControllerOrder["kill"] = null): RunningController {
    const reach = { kind: "ssh", configFile: this.sshConfig } as const;
    const shared = { fleetPath: join(this.desk, "pointsman.yaml"), stateFolder: this.stateFolder, reach };
    const planned = {
      planPath: join(this.desk, "plan.json"),
      policy: kill === null ? POLICY : FAULT_POLICY,
      configuration: null,
      systems: {},
    };
    const order: ControllerOrder =
      verb === "apply"
        ? { verb, kill, request: { ...shared, ...planned, skippedChecks: [], window: null } }
        : { verb, kill, request: { ...shared, run: null, repairsJournal: false } };
    return startController(order, this.wordsAtDesk(["env"]));
  }

  journalOf(runId: string): string {
    return readFileSync(join(this.stateFolder, "small", "runs", runId, "journal.ndjson"), "utf8");
  }

  entriesOf(runId: string): readonly JournalEntry[] {
    return this.journalOf(runId)
      .trim()
      .split("\n")
      .map((line): JournalEntry => JSON.parse(line));
  }

  /** The hosts that a run has armed, in order. */
  armedIn(runId: string): readonly string[] {
    return [
      ...new Set(
        this.entriesOf(runId).flatMap((entry) =>
          entry.kind === "intent" && entry.verb === "arm" ? entry.hosts : [],
        ),
      ),
    ];
  }
}
