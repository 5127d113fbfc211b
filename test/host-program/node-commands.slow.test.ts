import { existsSync, rmSync, writeFileSync } from "node:fs";
import { describe, expect, it } from "vitest";
import { STATE, StandInHost } from "./stand-in-host.js";

const HAND_OVER = "etcd-hand-over k3s 10.10.0.3";
const RESTART = "node-restart k3s";

/** A short length-delimited protobuf field. */
function field(number: number, bytes: readonly number[]): readonly number[] {
  return [number * 8 + 2, bytes.length, ...bytes];
}

/** The first of three etcd members, a follower. `peerCode` is the exit code of `curl` for another member's port. */
function openMember(metrics: { leader: number; peers: number }, peerCode: number): StandInHost {
  const host = new StandInHost();
  const members = [1, 2, 3].flatMap((id) =>
    field(2, [8, id, ...field(3, [...Buffer.from(`https://10.10.0.${id + 1}:2380`)])]),
  );
  const message = [...field(1, [16, 1]), ...members];
  writeFileSync(host.at("members"), Buffer.from([0, 0, 0, 0, message.length, ...message]));
  host.write(
    "metrics",
    `etcd_server_has_leader ${metrics.leader}\netcd_network_active_peers ${metrics.peers}\n`,
  );
  host.standIn(
    "curl",
    `case $* in */metrics) cat metrics ;; */MemberList) cat members ;; *) exit ${peerCode} ;; esac`,
  );
  return host;
}

const [NO_CONNECTION, NO_HANDSHAKE] = [7, 35];

describe("A server of three", () => {
  it.each([
    ["hears both others", { leader: 1, peers: 2 }, NO_CONNECTION],
    ["hears one, and the ports of both answer", { leader: 1, peers: 1 }, NO_HANDSHAKE],
    ["has no leader", { leader: 0, peers: 0 }, NO_CONNECTION],
  ])("is restarted if it %s", (_, metrics, peerCode) => {
    const host = openMember(metrics, peerCode);
    host.bring({ forward: [HAND_OVER, RESTART] }, "switch");
    expect(host.log()).toEqual(["restart k3s"]);
  });

  it("is not restarted while the quorum needs it, and its rollback does not wait for the others", () => {
    const host = openMember({ leader: 1, peers: 1 }, NO_CONNECTION);
    host.bring({ forward: [HAND_OVER, RESTART], revert: [HAND_OVER, RESTART] });
    expect(host.run("switch run-p1")).toBe(
      `4 why line 1: ${HAND_OVER}: cannot restart this etcd member: the others have no quorum without it; fix them first; rolled back`,
    );
    expect(host.log()).toEqual([]);
  });
});

describe("The script of a step", () => {
  const LINES = { forward: [RESTART], revert: [RESTART] };

  it("is asked for before anything is armed, and what was staged stays", () => {
    const host = new StandInHost();
    host.install([]);
    expect(host.arm({ ...LINES, revert: [HAND_OVER, RESTART] })).toMatch(
      /^3 reason scripts steps\/node-restart.sh steps\/etcd-hand-over.sh\n/,
    );
    expect(host.run("status")).not.toContain("record");
    host.install(["steps/node-restart.sh", "steps/etcd-hand-over.sh"]);
    expect(host.run("arm run-p1 100")).toMatch(/^0 armed/);
  });

  it("stays with its record, for a late rollback by a program that lacks it", () => {
    const host = new StandInHost();
    host.bring(LINES, "switch", "confirm", "release");
    host.install([]);
    expect(host.run("revert run-p1")).toBe("0 reverted run-p1 level 1");
    expect(host.log()).toEqual(["restart k3s", "restart k3s"]);
  });

  it("is taken from the program for a record of a release without scripts", () => {
    const host = new StandInHost();
    host.bring(LINES, "switch", "confirm");
    rmSync(host.at(`${STATE}/records/run-p1/script-node-restart.sh`));
    host.install([]);
    expect(host.run("revert run-p1")).toMatch(/^4 .*the script for `node-restart` is missing/);
    host.install(["steps/node-restart.sh"]);
    expect(host.run("revert run-p1")).toMatch(/^0 reverted/);
    expect(host.log()).toEqual(["restart k3s", "restart k3s"]);
  });
});

describe("A node that a change has restarted", () => {
  it("is restarted once during rollback, even though that takes two levels", () => {
    const host = new StandInHost();
    host.bring({ forward: [RESTART], revert: [RESTART, "ip route del 10.20.0.0/16"] }, "switch");
    host.precede("ip", '[ "$2" != del ] || exit 2');
    expect(host.run("revert run-p1")).toBe("0 reverted run-p1 level 2");
    expect(host.log()).toEqual(["restart k3s", "restart k3s"]);
  });
});

describe("A unit that is ready after 250 s", () => {
  function slowDown(host: StandInHost): void {
    const now = "IFS=. read -r up _ <proc/uptime";
    host.standIn("sleep", `${now}; echo "$((up + 50)).00 0" >proc/uptime`);
    host.precede(
      "systemctl",
      `${now}; case $1 in restart) echo $((up + 250)) >ready ;; is-active) [ "$2" != k3s ] || [ $up -ge $(cat ready) ] || exec echo activating ;; esac`,
    );
  }

  it.each([
    [[], /^4 .*--restart-timeout`; rolled back$/],
    [["start-timeout 400"], /^0 switched/],
  ])("needs a longer limit, except in a rollback: %j", (limit, answer) => {
    const host = new StandInHost();
    host.bring({ forward: [RESTART, ...limit], revert: [RESTART] });
    slowDown(host);
    expect(host.run("switch run-p1")).toMatch(answer);
  });

  it("is rolled back once the limit of its record is raised", () => {
    const host = new StandInHost();
    host.bring({ forward: [RESTART, "start-timeout 30"], revert: [RESTART] }, "switch", "confirm");
    slowDown(host);
    expect(host.run("revert run-p1")).toMatch(/^4 .*--restart-timeout/);
    expect(host.run("allow run-p1 soon")).toMatch(/^64 /);
    expect(host.run("allow run-p1 400")).toBe("0 allowed run-p1");
    expect(host.run("revert run-p1")).toMatch(/^0 reverted/);
  });
});

describe("A unit that fails six times", () => {
  it.each([
    ["failed to find interface with specified node ip", /^0 switched/],
    ["invalid flag", /^4 /],
  ])("is waited for only while its Node has the old address: %s", (logged, answer) => {
    const host = new StandInHost();
    host.bring({ forward: [RESTART] });
    host.standIn("journalctl", `echo ${logged}`);
    host.precede(
      "systemctl",
      `[ "$*" != 'is-active k3s' ] || [ $(grep -c restart log) -gt 6 ] || { echo restart >>log; exec echo activating; }`,
    );
    expect(host.run("switch run-p1")).toMatch(answer);
  });
});

describe("A second restart", () => {
  function withStarts(host: StandInHost): StandInHost {
    host.precede("systemctl", `[ "$*" != 'is-active -q k3s' ] || exit 0`);
    return host;
  }

  it("happens once, however often it is requested", () => {
    const host = withStarts(new StandInHost());
    expect([1, 2].map(() => host.run("kube run k3s restart 0"))).toEqual(["0 started 1", "0 started 1"]);
    expect(host.log()).toEqual(["restart k3s"]);
  });

  it("is refused while the quorum needs the member", () => {
    const host = withStarts(openMember({ leader: 1, peers: 1 }, NO_CONNECTION));
    expect([host.run("kube run k3s restart 0"), host.log()]).toEqual([
      expect.stringMatching(/^4 .*quorum/),
      [],
    ]);
  });
});

it("The first drop-in of k3s gets a directory, which a rollback removes", () => {
  const host = new StandInHost();
  const path = host.at("k3s/config.yaml.d/unit-k3s.yaml");
  const files = { persist: [`file ${path} - file-1 early`], "file-1": ["{}"] };
  host.bring({ forward: ["node-files new"], revert: ["node-files old"], ...files }, "switch", "confirm");
  expect(existsSync(path)).toBe(true);
  expect(host.run("revert run-p1")).toMatch(/^0 reverted/);
  expect(existsSync(host.at("k3s"))).toBe(false);
});

describe("A restart at another MTU", () => {
  const texts = { forward: [RESTART], revert: [`${RESTART} e0 1500 e0 9000 e0.5 9000`] };
  const LOWERED = ["ip link set dev e0 mtu 1500", "restart k3s"];
  const RAISED = ["ip link set dev e0 mtu 9000", "ip link set dev e0.5 mtu 9000"];

  it("keeps it until flannel has written its file, though the unit is ready before", () => {
    const host = new StandInHost();
    host.write("run/flannel/subnet.env", "FLANNEL_MTU=8950\n");
    host.bring(texts, "switch");
    host.precede("sleep", "echo flannel >>log; : >new; mv new run/flannel/subnet.env");
    expect(host.run("revert run-p1")).toBe("0 reverted run-p1 level 1");
    expect(host.log().slice(1)).toEqual([...LOWERED, "flannel", "flannel", ...RAISED]);
  });

  it("resets the links and fails if flannel never starts", () => {
    const host = new StandInHost();
    host.bring(texts, "switch");
    host.standIn("sleep", 'IFS=. read -r up _ <proc/uptime; echo "$((up + 100)).00 0" >proc/uptime');
    expect(host.run("revert run-p1")).toMatch(/^4 .*k3s is not ready after its restart, but without flannel/);
    expect(host.log().slice(-4)).toEqual([...LOWERED, ...RAISED]);
  });

  it("is not armed without the final MTU", () => {
    expect(new StandInHost().arm({ revert: [`${RESTART} e0 1500`] })).toContain("is not a node command");
  });
});

describe("The timer of a trial boot", () => {
  /** A host that has booted from its new files, and whose `systemctl` runs this for a reboot. */
  function expire(reboot: string): StandInHost {
    const host = new StandInHost();
    for (const [name, text] of Object.entries({ run: "run", boot: "first", "state.switched": "" }))
      host.write(`${STATE}/trial-boot/${name}`, `${text}\n`);
    host.boot("second");
    host.standIn("sleep", 'echo "sleep $1" >>log');
    host.standIn("systemctl", `case $* in *reboot) echo "$*" >>log; ${reboot} ;; esac`);
    expect(host.run("trial-boot run expire 30")).toMatch(/^0 /);
    return host;
  }

  it("asks for the second boot until it is granted, and in the end ignores shutdown locks", () => {
    const refused = [2, 4, 8, 16, 32].flatMap((seconds) => ["--no-block reboot", `sleep ${seconds}`]);
    expect(expire('[ "$2" = --ignore-inhibitors ]').log()).toEqual([
      ...["sleep 30", ...refused],
      "--no-block --ignore-inhibitors reboot",
    ]);
  });

  it("goes on after a failed attempt, unless someone at the console has ended that", () => {
    const host = new StandInHost();
    host.write(`${STATE}/trial-boot/run`, "run\n");
    for (const name of ["boot", "note", "state.failed"]) host.write(`${STATE}/trial-boot/${name}`, "");
    host.standIn("systemctl", 'case $* in *reboot) echo "$*" >>log ;; esac');
    host.run("trial-boot run confirm");
    host.run("trial-boot run expire 0");
    expect(host.log()).toEqual([]);
    rmSync(host.at(`${STATE}/trial-boot/outdated`));
    expect(host.run("trial-boot run expire 0")).toBe("0 trial-boot reverted rebooted no");
    expect(host.log()).toEqual(["--no-block reboot"]);
  });

  it("does not repeat a reboot that took place", () => {
    const host = expire(":");
    host.boot("third");
    expect(host.run("trial-boot run expire 30")).toBe("0 trial-boot reverted rebooted yes");
    expect(host.log()).toEqual(["sleep 30", "--no-block reboot", "sleep 30"]);
  });
});

describe("A cordon", () => {
  it("and the mark of its run are one request", () => {
    const host = new StandInHost();
    host.standIn("k3s", `printf '%s\\n' "$@" >>log`);
    expect(host.run("kube run k3s cordon one.example")).toBe("0 cordoned");
    expect(host.log().join(" ")).toMatch(/^kubectl \S+ patch node one\.example --type=merge -p \S+$/);
    expect(JSON.parse(host.log().at(-1) ?? "")).toEqual({
      metadata: { annotations: { "pointsman/cordoned-by": "run" } },
      spec: { unschedulable: true },
    });
  });

  it("that the API refuses fails with the API's last message", () => {
    const host = new StandInHost();
    host.standIn("k3s", "echo 'Warning: old'; echo 'Error from server (Forbidden)' >&2; exit 1");
    expect(host.run("kube run k3s cordon one.example")).toBe("4 why kubectl: Error from server (Forbidden)");
  });
});
