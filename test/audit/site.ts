import { readdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { writeFiles } from "../cli/snapshot-files.js";
import { SmallHome } from "../small-home/small-home.js";

const FILES = {
  "pointsman.yaml": `version: 1
name: small
operator: desk
hosts:
  n1: { role: node, os: debian, ssh: root@n1, configuration: [{ ifupdown: n1/uplink, at: /etc/network/interfaces.d/10-uplink }] }
  n2: { role: node, os: ubuntu, ssh: ops@n2, configuration: [{ netplan: n2/netplan }] }
  n3: { role: node, os: debian, ssh: root@n3, configuration: [{ networkd: n3/network }] }
  n4: { role: node, os: debian, ssh: root@n4, configuration: [{ networkmanager: n4/profiles }] }
  desk: { role: other, os: debian, configuration: [{ ifupdown: desk/interfaces }] }
  gw: { role: router, device: { links: { lan: [10.7.0.1/24] } } }
segments:
  main: { mtu: 9000, ports: [{ host: n1, link: eth0 }, { host: n2, link: eth0 }, { host: n3, link: eth0 }, { host: n4, link: eth0 }, { host: desk, link: eth0 }, { host: gw, link: lan }] }
`,
  "n4/profiles/eth0.nmconnection": `[connection]
id=eth0
uuid=5c0d7e1a-8a53-4f0e-9f1c-3f6f6c2f0a14
type=ethernet
interface-name=eth0

[ipv4]
method=manual
address1=10.7.0.14/24,10.7.0.1

[ipv6]
method=ignore
`,
};

/** How a command ended, with its output on one line. */
export interface Ending {
  readonly code: number;
  readonly text: string;
}

/** Four booted hosts, one for each of ifupdown2, netplan, networkd and NetworkManager. `n2` is reached through sudo. */
export class AuditSite extends SmallHome {
  readonly #state = join(this.desk, "..", "state");
  readonly #reach = ["--ssh-config", this.sshConfig, "--state", this.#state];

  constructor() {
    super("audit", FILES);
  }

  /** Plans one entry of a change file from the files that the lab was built from, and applies it. */
  async change(entry: object, ...options: readonly string[]): Promise<Ending> {
    writeFiles(this.desk, { "change.yaml": JSON.stringify({ version: 1, changes: [entry] }) });
    const planned = await this.run("plan", "--change", "change.yaml", "-o", "plan.json");
    expect(planned.code, planned.stdout + planned.stderr).toBe(0);
    return this.#end("apply", "plan.json", "--yes", "--guarded", "--log-watch", "0", ...options);
  }

  /** The options that make another tool run a script on a host, once the last phase of that host is confirmed. */
  otherTool(host: string, script: string, phase = "*"): readonly string[] {
    writeFiles(this.desk, {
      "tool.sh": script,
      "hook.sh": `case "$POINTSMAN_OUTCOME $POINTSMAN_PHASE $POINTSMAN_HOSTS" in confirmed\\ ${phase}\\ *${host}*) ;; *) exit ;; esac
mkdir acted 2>/dev/null || exit 0
ssh -F ${this.sshConfig} root@${host} sh <tool.sh`,
    });
    return ["--hook-after", "sh hook.sh"];
  }

  /** Runs `rollback` or `unlock` for the last run. */
  follow(command: "rollback" | "unlock"): Promise<Ending> {
    const run =
      readdirSync(join(this.#state, "small", "runs"))
        .sort()
        .at(-1) ?? "";
    return this.#end(command, run, ...(command === "rollback" ? ["--yes"] : []));
  }

  async #end(...words: readonly string[]): Promise<Ending> {
    rmSync(join(this.desk, "acted"), { force: true, recursive: true });
    const { code, stdout, stderr } = await this.run(...words, ...this.#reach);
    return { code: code ?? -1, text: `${stdout}${stderr}`.replaceAll(/\s+/g, " ") };
  }
}
