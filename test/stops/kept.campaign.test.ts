import { describe, expect, it } from "vitest";
import { sha256Of } from "#model/index.js";
import { Site } from "../everyday/site.js";
import { APPLY, Desk, ROLLBACK } from "./desk.js";
import { HOSTS, MIXED, PASSWORD } from "./site.js";

const site = new Site(MIXED, "/dev/null");
const desk = new Desk(site, HOSTS);

const APP = 'files: [{ from: app.conf, to: /etc/app.conf }], activate: "true"';

describe("A guarded step that is rolled back before its confirmation", () => {
  /** Runs a script on `db` while the run waits for a confirmation, and aborts the run. Returns what it printed. */
  function abortAfter(script: string): Promise<string> {
    return desk.leavesAlone(async () => {
      site.write("apply.log", "");
      const applying = desk.run(`${APPLY} --wait-confirm >apply.log 2>&1`, 4);
      await expect.poll(() => site.read("apply.log"), { timeout: 120_000 }).toContain("pointsman confirm");
      await site.on("db", script);
      await desk.run("pointsman abort");
      await applying;
      return desk.run("cat apply.log");
    });
  }

  it("keeps and names a copy of a file that was edited meanwhile, and of no other", async () => {
    site.write("app.conf", "planned\n");
    await desk.plan(`hosts: db, ${APP}`);
    expect(await abortAfter("true")).not.toContain("saved as");
    const text = await abortAfter("echo mine >>/etc/app.conf");
    const [, copy] = /app\.conf`? was rolled back, and is saved as `?([\w/+-]+)/.exec(text) ?? [];
    expect(copy, text).toBeDefined();
    expect(await site.on("db", `cat ${copy}`)).toBe("planned\nmine");
  });
});

describe("A run that fails on its second host", () => {
  it("exits 5 if it keeps the first host's change, and 4 only if it has restored both", async () => {
    await desk.plan(
      `hosts: [db, nm], sysctls: { net.core.somaxconn: 999 }, check: 'test "$(uname -n)" = db'`,
    );
    const apply = `${APPLY} --gate-timeout 15 --json`;
    const outcomeOf = async (options: string, code: number) =>
      JSON.parse(await site.sh(`${apply} ${options}`, code)).outcome.kind;
    expect(await desk.leavesAlone(() => outcomeOf("", 4))).toBe("rolled-back");
    await desk.leavesAlone(async () => {
      expect(await outcomeOf("--on-failure keep-confirmed", 5)).toBe("kept");
      expect(await site.on("db", "sysctl -n net.core.somaxconn")).toBe("999");
      expect(await site.on("nm", "sysctl -n net.core.somaxconn")).not.toBe("999");
      await desk.run(ROLLBACK);
    });
  });
});

describe("A saved plan for a file with a password", () => {
  const expectHidden = (...texts: readonly string[]): void => {
    for (const secret of [PASSWORD, ...texts.map((text) => sha256Of(text))])
      expect(site.read("plan.json")).not.toContain(secret);
  };
  const changing = (path: string) =>
    [`sed -i s/${PASSWORD}/Zq81vNc4Kp0s/ ${path}`, `sed -i s/Zq81vNc4Kp0s/${PASSWORD}/ ${path}`] as const;
  const expectMisfit = async (host: string, path: string): Promise<void> => {
    const [code, words] = host === "operator" ? [3, "has changed since"] : [7, "differs from the copy"];
    const text = await desk.while(host, changing(path), () => desk.leavesAlone(() => desk.run(APPLY, code)));
    expect(text).toContain(words);
  };

  it("has no plain digest of a network file, notices a new password at either end, and applies", async () => {
    const [path, copy] = ["/etc/network/interfaces", "hosts/db/etc/network/interfaces"];
    const old = await site.feed("db", `cat ${path}`);
    const edited = old.replace("  gateway", "  up ip route add 10.20.0.0/16 via 10.7.0.1\n$&");
    site.write(copy, old);
    await desk.run("git -c user.name=ops -c user.email=ops@lan commit -qam 'Keep the password in git'");
    site.write(copy, edited);
    await desk.run("pointsman plan -o plan.json");
    expectHidden(old, edited);
    await expectMisfit("db", path);
    await expectMisfit("operator", copy);
    await desk.leavesAlone(async () => {
      await desk.run(APPLY);
      expect(await site.feed("db", `cat ${path}`)).toBe(edited);
      await desk.run(ROLLBACK);
    });
  });

  it("does the same for a file of a guarded step", async () => {
    const text = `user = app\npassword = ${PASSWORD}\n`;
    site.write("app.conf", text);
    await desk.plan(`hosts: db, ${APP}`);
    expectHidden(text);
    await expectMisfit("operator", "app.conf");
    await desk.leavesAlone(async () => {
      await desk.run(APPLY);
      expect(await site.feed("db", "cat /etc/app.conf")).toBe(text);
      await desk.run(ROLLBACK);
    });
  });
});

describe("A k3s server gets a new address", () => {
  const FOLDER = "/var/backups/etcd";

  it("only after a snapshot of etcd, which goes with its record", async () => {
    await desk.plan("renumber: { s3: 10.7.0.33 }, link: eth0");
    const full = [
      `mkdir -p ${FOLDER}; mount -t tmpfs -o size=4k full ${FOLDER}`,
      `umount ${FOLDER}`,
    ] as const;
    await desk.while("s3", full, () => desk.stops(APPLY, "no-snapshot:s3"));
    await site.on("s3", `touch ${FOLDER}/own.db`);
    await desk.leavesAlone(async () => {
      const [, snapshot] = /snapshot of etcd on `?s3`? as `?([\w/-]+\.db)/.exec(await desk.run(APPLY)) ?? [];
      expect(await site.on("s3", `stat -c '%a %U' ${snapshot}`)).toBe("600 root");
      // It has the member's old URL, so it is older than the change.
      const urls = await site.on("s3", `grep -ao 'https://10[0-9.]*:2380' ${snapshot} | sort -u`);
      expect(urls.split("\n")).toEqual([11, 12, 13].map((last) => `https://10.7.0.${last}:2380`));
      await site.on(
        "s3",
        `ETCDCTL_API=3 etcdctl snapshot restore ${snapshot} --data-dir "$(mktemp -d)/etcd"`,
      );
      await desk.run(ROLLBACK);
    });
    expect(await desk.run("pointsman uninstall", 64)).toContain("snapshot");
    expect(await site.on("s3", `ls ${FOLDER}`)).toContain("-p1.db");
    await desk.run("pointsman uninstall --yes");
    expect(await site.on("s3", `ls ${FOLDER}`)).toBe("own.db");
  });
});
