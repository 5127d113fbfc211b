import { describe, expect, it } from "vitest";
import { readHostProgram } from "#apply/prepare/index.js";
import { Site } from "../everyday/site.js";
import { APPLY, Desk, ROLLBACK } from "./desk.js";
import { HOSTS, MIXED, STRANGER } from "./site.js";

const site = new Site(MIXED, "/dev/null");
const desk = new Desk(site, HOSTS);

describe("A new address", () => {
  it("is not taken from a machine that ignores pings, unless that is accepted", async () => {
    await desk.plan("hosts: db, addresses: { add: [10.7.0.60/24] }");
    expect(await desk.stops(APPLY, "address-in-use:10.7.0.60")).toContain(STRANGER);
    await desk.run(`${APPLY} --check --accept address-in-use:10.7.0.60`);
  });

  it("is free if a proxy answers for its whole subnet", async () => {
    const holding = (range: string) =>
      [`ip route add local ${range} dev lo`, `ip route del local ${range} dev lo`] as const;
    await desk.plan("hosts: db, addresses: { add: [10.8.0.5/24] }");
    await desk.while("printer", holding("10.8.0.0/24"), () => desk.run(`${APPLY} --check`));
    await desk.while("printer", holding("10.8.0.4/31"), () => desk.stops(APPLY, "address-in-use:10.8.0.5"));
  });

  it("is probed under the timer on an interface that was down", async () => {
    await desk.plan("hosts: db, link: eth1, addresses: { add: [10.30.0.60/24] }");
    const text = await desk.leavesAlone(() => desk.run(APPLY, 4));
    expect(text).toContain("--accept address-in-use:10.30.0.60");
  });

  it("is taken if it is free, and the old one is not taken back from its new owner", async () => {
    await desk.plan("renumber: { db: 10.7.0.61 }, link: eth0");
    await desk.leavesAlone(async () => {
      await desk.run(APPLY);
      const owning = ["ip addr add 10.7.0.21/24 dev lan", "ip addr del 10.7.0.21/24 dev lan"] as const;
      await desk.while("printer", owning, () => desk.stops(ROLLBACK, "address-in-use:10.7.0.21"));
      await desk.run(ROLLBACK);
    });
  });

  it("has the same probes in a runbook", async () => {
    await site.feed("db", "cat >/root/pointsman-host", readHostProgram().text);
    const write = async (entry: string): Promise<string> => {
      await desk.run(`${desk.change(`hosts: db, ${entry}`)} --runbook runbook.md`);
      return site.read("runbook.md");
    };
    const probe = async (cidr: string, code: number): Promise<string> => {
      const runbook = await write(`addresses: { add: [${cidr}] }`);
      const [, word] = /pointsman-host address-probe ([^\s']+)/.exec(runbook) ?? [];
      return site.on("db", `sh /root/pointsman-host address-probe ${word}`, code);
    };
    expect(await probe("10.7.0.60/24", 3)).toContain(STRANGER);
    expect(await probe("10.7.0.63/24", 0)).toBe("");
    expect(await write("link: eth1, addresses: { add: [10.30.0.60/24] }")).toMatch(
      /^address-probe eth1,10\.30\.0\.60,.*\nip addr add/m,
    );
  });

  it("is probed if it is virtual", async () => {
    await desk.plan("cluster: k3s, vip: 10.7.0.60");
    expect(await desk.stops(APPLY, "address-in-use:10.7.0.60")).toContain(STRANGER);
    await desk.plan("cluster: k3s, vip: 10.7.0.62");
    await desk.run(`${APPLY} --check`);
  });
});

describe("Classic ifupdown", () => {
  const without = (hook: string) =>
    [`mv /etc/network/if-pre-up.d/${hook} /root`, `mv /root/${hook} /etc/network/if-pre-up.d`] as const;

  it("gets no bond that it cannot create at boot", async () => {
    await desk.plan("hosts: db, bond: { name: bond0, ports: [eth1, eth2] }, network: 10.30.0.0/24");
    // Some kernels have no bonds, which is an objection of its own.
    const { code } = await site.attempt("db", "unshare -n ip link add type bond");
    const apply = `${APPLY} ${code === 0 ? "" : "--accept missing-module:db:bonding"}`;
    await desk.while("db", without("ifenslave"), async () => {
      await desk.stops(apply, "missing-tool:db:ifenslave");
      await desk.run(`${apply} --check --accept missing-tool:db:ifenslave`);
    });
    await desk.run(`${apply} --check`);
  });

  it("gets a bridge only with the package that creates it at boot", async () => {
    await desk.plan("hosts: db, bridge: { name: br0, ports: [eth1] }, network: 10.30.0.0/24");
    await desk.while("db", without("bridge"), () => desk.stops(APPLY, "missing-tool:db:bridge-utils"));
    await desk.leavesAlone(async () => {
      await desk.run(APPLY);
      await site.reboot("db");
      await expect.poll(() => site.on("db", "ip -br addr")).toMatch(/^br0 .*10\.30\.0\.21\/24/m);
      await desk.run(ROLLBACK);
    });
  });
});

describe("A saved plan", () => {
  const ruling = (rule: string) =>
    [
      `nft 'table inet site { chain in { type filter hook input priority 0; ${rule}; }; }'`,
      "nft delete table inet site",
    ] as const;

  it("stops under a rule that is not modelled, as a new plan would", async () => {
    const plan = desk.change("renumber: { db: 10.7.0.61 }, link: eth0");
    await desk.run(plan);
    await desk.while("db", ruling("tcp dport 9999 drop"), () => desk.run(`${APPLY} --check`));
    await desk.while("db", ruling("meta cpu > 4096 drop"), async () => {
      await desk.stops(APPLY, "unmodelled-rule:db");
      await desk.leavesAlone(() => desk.run(`${APPLY} --accept unmodelled-rule:db && ${ROLLBACK}`));
      expect(await desk.run(`pointsman collect && ${plan}`, 3)).toContain("Unknown");
    });
  });

  it("stops if a host cannot say where sshd listens, but only if the change needs to know", async () => {
    const broken = [
      "ln -s /bin/false /usr/local/sbin/ss && ln -s /bin/false /usr/local/sbin/netstat",
      "rm /usr/local/sbin/ss /usr/local/sbin/netstat",
    ] as const;
    await desk.plan("hosts: db, routes: { add: [10.20.0.0/16 via 10.7.0.1] }");
    await desk.while("db", broken, () => desk.run(`${APPLY} --check`));
    await desk.plan("renumber: { db: 10.7.0.61 }, link: eth0");
    await desk.run(`${APPLY} --check`);
    await desk.while("db", broken, async () => {
      await desk.stops(APPLY, "unanswered:ssh-address:db");
      await desk.run(`${APPLY} --check --accept unanswered:ssh-address:db`);
    });
  });
});

describe("A new NixOS system", () => {
  /** Builds the running system with a new route, and with the unit of this package if there is one. */
  function build(packaged = ""): Promise<string> {
    const script = `derive = name: script: derivation {
      inherit name; system = builtins.currentSystem; builder = "/bin/sh"; PATH = "/usr/bin"; args = [ "-ec" script ]; }`;
    const route = "10.20.0.0/16 via 10.7.0.1 dev eth0 proto static";
    const step = [
      "network-addresses-eth0.service",
      "continue",
      `ip route add ${route}`,
      `ip route del ${route}`,
    ];
    const unit = `printf '[Service]\\nExecStart=\${derive "${packaged}" "mkdir $out"}/bin/backup\\n' >$out/etc/systemd/system/backup.service`;
    const system = `let ${script}; in derive "nixos-system-nix-standin" ''
      cp -RL /run/current-system $out; chmod -R u+w $out
      echo "${step.join("\t")}" >>$out/network/steps
      ${packaged && unit}
    ''`;
    return site.feed("nix", "NIX_REMOTE= nix-build --no-out-link - | tr -d '\\n'", system);
  }

  it("stops the run if it has other units and packages, unless that is accepted", async () => {
    await desk.plan("hosts: nix, routes: { add: [10.20.0.0/16 via 10.7.0.1] }");
    await desk.run(`${APPLY} --check --system nix=${await build()}`);
    const system = await build("restic-0.17.3");
    const apply = `${APPLY} --system nix=${system}`;
    expect(await desk.stops(apply, "other-changes:nix")).toContain(
      "changes units `backup.service`; packages `restic` none -> 0.17.3",
    );
    await desk.leavesAlone(async () => {
      await desk.run(`${apply} --accept other-changes:nix`);
      expect(await site.on("nix", "readlink -f /boot/standin-default-system")).toBe(system);
      await desk.run(ROLLBACK);
    });
  });
});
