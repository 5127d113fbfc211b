import { execFileSync, spawn } from "node:child_process";
import { X509Certificate } from "node:crypto";
import { once } from "node:events";
import { readdirSync, readFileSync, rmSync } from "node:fs";
import { describe, expect, it, onTestFinished } from "vitest";
import { STATE, StandInHost } from "./stand-in-host.js";

const FLAGS = "var/lib/kubelet/kubeadm-flags.env";
const KUBECONFIG = "etc/kubernetes/kubelet.conf";
const API = "etc/kubernetes/manifests/kube-apiserver.yaml";
const PKI = "etc/kubernetes/pki";
const PAIRS = "10.0.0.3 10.1.0.3 10.0.0.1 10.1.0.1";
const MOVE = {
  forward: [`kubeadm-move ${PAIRS}`],
  revert: ["kubeadm-move 10.1.0.3 10.0.0.3 10.1.0.1 10.0.0.1"],
};
const FOLLOW = { forward: ["kubeadm-move 10.0.0.3 10.0.0.3 10.0.0.1 10.1.0.1"] };
const NAMED = { [KUBECONFIG]: "    server: https://api.lan:6443\n" };

const read = (host: StandInHost, path: string): string => readFileSync(host.at(path), "utf8");

/** The node `w1` at 10.0.0.3. The file `dns` has the names that resolve. */
function openNode(files: Readonly<Record<string, string>> = {}): StandInHost {
  const host = new StandInHost();
  const usual = {
    [FLAGS]: 'KUBELET_KUBEADM_ARGS=""\n',
    [KUBECONFIG]: "server: https://10.0.0.1:6443\n",
    "etc/hosts": "",
    dns: "",
    addresses: "2: e0 inet 10.0.0.3/24 scope global e0\n",
  };
  for (const [path, text] of Object.entries({ ...usual, ...files })) host.write(path, text);
  host.precede(
    "systemctl",
    `case $* in
      *EnvironmentFiles*) echo "$PWD/${FLAGS} (ignore_errors=yes)" ;;
      *ExecStart*) echo '{ argv[]=kubelet $KUBELET_KUBEADM_ARGS ; ignore_errors=no }' ;;
      'is-active kubelet') echo active; exit ;;
    esac`,
  );
  host.standIn("getent", 'grep -hw "$2" etc/hosts dns');
  host.standIn("uname", "echo W1");
  for (const name of ["kubectl", "ss"]) host.standIn(name, "");
  return host;
}

describe("A kubeadm node that moves", () => {
  it.each([
    [
      "its flag, and no similar word",
      FLAGS,
      'KUBELET_KUBEADM_ARGS="--node-ip=@.3,fd00::3 10.0.0.30 10.0.0.3.lan"\n',
      {},
    ],
    ["no line that has both addresses", FLAGS, "A=@.3\nNO_PROXY=10.0.0.3,10.1.0.3\n", {}],
    ["no line that had the new address before", FLAGS, "A=@.3\nNO_PROXY=10.1.0.3\n", {}],
    ["only one of two lines that become equal", KUBECONFIG, "- 10.1.0.1\n- @.1\n", {}],
    [
      "no identity",
      API,
      "- --api-audiences=10.0.0.1\n- name: service-account-issuer\n  value: https://10.0.0.1\n- @.1\n",
      {},
    ],
    ["its server, also with CRLF", KUBECONFIG, "server: https://@.1:6443\r\n", {}],
    ["only the API's line in /etc/hosts", "etc/hosts", "@.1\tapi.lan\n10.0.0.1 nfs\n", NAMED],
  ])("updates and restores %s", (_, path, text, more) => {
    const host = openNode({ ...more, [path]: text.replace("@", "10.0.0") });
    host.bring(MOVE, "switch");
    expect(read(host, path)).toBe(text.replace("@", "10.1.0"));
    expect(host.run("revert run-p1")).toMatch(/^0 /);
    expect(read(host, path)).toBe(text.replace("@", "10.0.0"));
    expect(host.log()).toEqual(["restart kubelet", "restart kubelet"]);
  });

  it.each([
    ["its name resolves to the old address", { dns: "10.0.0.3 w1\n" }],
    ["a virtual address comes first", { addresses: "2: e0 inet 10.0.0.100/32\n2: e0 inet 10.1.0.3/24\n" }],
  ])("gets --node-ip if %s", (_, files) => {
    const host = openNode(files);
    host.bring(MOVE, "switch");
    expect(read(host, FLAGS)).toBe('KUBELET_KUBEADM_ARGS="--node-ip=10.1.0.3 "\n');
    host.run("revert run-p1");
    expect(read(host, FLAGS)).toBe('KUBELET_KUBEADM_ARGS=""\n');
  });

  it("may leave the subnet of servers that all stay, and then resets its connections but no login", () => {
    const open =
      '0 0 10.0.0.3:22 10.0.0.9:5 users:(("sshd"))\n0 0 10.0.0.3:7 10.0.0.1:6443 users:(("kubelet"))\n';
    const host = openNode({ open });
    host.standIn("ss", 'case $1 in -K*) echo "$*" >>log; sed -i "/$3/d" open ;; *) cat open ;; esac');
    expect(host.run("movable 10.0.0.3 10.1.0.3")).toBe("0");
    host.bring({ forward: ["reset-connections 10.0.0.3"] }, "switch");
    expect(host.log()).toEqual(["-Kt src 10.0.0.3:7 dst 10.0.0.1:6443"]);
  });

  it.each([
    ["kubelet", ["restart kubelet"]],
    ["iscsid", []],
  ])("answers a connection of %s that cannot be reset with %j", (program, log) => {
    const host = openNode({ open: `0 0 10.0.0.3:7 10.0.0.1:8 users:(("${program}"))\n` });
    host.standIn("ss", "case $1 in -K*) exit 1 ;; *) cat open ;; esac");
    host.bring({ forward: ["reset-connections 10.0.0.3"] }, "switch");
    expect(host.log()).toEqual(log);
  });

  it("resets connections in a rollback whose earlier line fails", () => {
    const host = openNode();
    host.standIn("ss", 'case $1 in -K*) echo "$*" >>log ;; *) echo 0 0 10.1.0.3:7 10.0.0.1:8 ;; esac');
    host.precede("ip", '[ "$2" != del ] || exit 2');
    const revert = ["ip addr del 10.1.0.3/24 dev e0", "reset-connections 10.1.0.3"];
    host.bring({ forward: ["ip addr add 10.1.0.3/24 dev e0"], revert }, "switch", "revert");
    expect(host.log()).toContain("-Kt src 10.1.0.3:7 dst 10.0.0.1:8");
  });

  it("is rolled back by its timer after a reboot", () => {
    const host = openNode();
    host.bring(MOVE, "switch");
    host.boot("second");
    expect([host.run("booted"), host.run("expire run-p1")]).toEqual(["0 booted", "0"]);
    expect(read(host, KUBECONFIG)).toContain("10.0.0.1");
  });

  it("is not reported as rolled back while its API server is down", () => {
    const host = openNode({ [API]: "" });
    host.bring(MOVE, "switch");
    host.standIn("kubectl", "exit 1");
    expect(host.run("revert run-p1")).toMatch(/^4 /);
  });

  it("is rolled back if its API server does not come up", () => {
    const host = openNode({ [API]: "- --advertise-address=10.0.0.3\n" });
    host.standIn("kubectl", `grep -q 10.0.0.3 ${API}`);
    host.bring(MOVE);
    expect(host.run("switch run-p1")).toMatch(/^4 .*not ready at 10.1.0.3.*rolled back$/);
    expect(read(host, API)).toContain("10.0.0.3");
  });

  it.each([
    ["api.lan", { ...NAMED, dns: "10.0.0.1 api.lan\n" }],
    ["10.0.0.100 stays", { [KUBECONFIG]: "server: https://10.0.0.100:6443\n" }],
    ["rename", { [FLAGS]: 'KUBELET_KUBEADM_ARGS="--hostname-override=10.0.0.3"\n' }],
    ["--bind-address", { [API]: "  - --bind-address=10.0.0.3\n" }],
    ["ca.key", { [API]: "", [`${PKI}/apiserver.crt`]: "", [`${PKI}/apiserver.key`]: "" }],
  ])("is refused beforehand: %s", (cause, files) => {
    expect(openNode(files).run(`movable ${PAIRS}`)).toMatch(new RegExp(`^3 why .*${cause}`));
  });

  it("asks DNS only for IPv4", () => {
    const host = openNode(NAMED);
    host.standIn("getent", '[ "$1" = ahostsv4 ] && echo 10.0.0.1');
    expect(host.run(`movable ${PAIRS}`)).toMatch(/^3 why DNS/);
  });

  it.each(["kubeadm-move", "kubeadm-move 10.0.0.1", "kubeadm-certify a.b.c.d", "kubeadm-line 10.0.0.1"])(
    "does not arm `%s`",
    (line) => {
      expect(openNode().arm({ forward: [line] })).toMatch(/^3 /);
    },
  );
});

describe("A server with kube-vip", () => {
  const FOLDER = "etc/kubernetes/manifests";
  const MANIFEST = `${FOLDER}/kube-vip.yaml`;
  const OF_API = 'env:\n- name: cp_enable\n  value: "true"\n';
  const STEP = {
    forward: ["kubeadm-handover", "ip link set dev e0 mtu 1400"],
    revert: ["kubeadm-handover", "ip link set dev e0 mtu 1500"],
  };
  const manifestsOf = (host: StandInHost) => readdirSync(host.at(FOLDER));

  /** It holds the API's Lease while its manifest is in place, and `heir` does after that. Commands log which manifests run. */
  function openHolder(files: Readonly<Record<string, string>> = {}): StandInHost {
    const host = openNode({ [MANIFEST]: OF_API, heir: "s2", pods: "kube-vip-s2 s2 True\n", ...files });
    host.standIn(
      "kubectl",
      `case $* in
        *leases*)
          echo "kube-system/plndr-cp-lock|$([ -e ${MANIFEST} ] && echo "1|w1" || echo "2|$(cat heir)")"
          echo 'kube-system/plndr-svcs-lock|1|w1'
          echo 'kube-system/other|1|w1' ;;
        *) cat pods ;;
      esac`,
    );
    host.precede("ip", `case $* in *mtu*) echo $6 $(ls ${FOLDER}) >>log; exit ;; esac`);
    // It sees only the processes of its test.
    host.write("program", read(host, "program").replaceAll("/proc/[0-9]*/comm", host.at("proc/[0-9]*/comm")));
    return host;
  }

  it("keeps it off during a step and during its late rollback, and at no other time", () => {
    const host = openHolder({ [`${FOLDER}/etcd.yaml`]: "" });
    host.bring(STEP, "switch", "confirm");
    expect(manifestsOf(host)).toEqual(["etcd.yaml", "kube-vip.yaml"]);
    expect(host.run("revert run-p1")).toBe("0 reverted run-p1 level 1");
    expect(host.log()).toEqual(["1400 etcd.yaml", "1500 etcd.yaml"]);
    expect([manifestsOf(host), read(host, MANIFEST)]).toEqual([["etcd.yaml", "kube-vip.yaml"], OF_API]);
  });

  it.each([
    [
      "no other is ready",
      { pods: "kube-vip-s2 s2 False\nkube-vip-cloud-provider-a s2 True\nkube-vip-w1 w1 True\n" },
      "ready on no other",
    ],
    ["nobody takes the Lease", { heir: "" }, "plndr-cp-lock` within 25 s"],
    [
      "nobody takes it in the time of its own timers",
      {
        heir: "",
        [MANIFEST]: `${OF_API}- { name: vip_leaseduration, value: "5" }\n- { name: vip_retryperiod, value: '1' }\n`,
      },
      "within 10 s",
    ],
  ])("changes nothing if %s", (_, files, why) => {
    const host = openHolder(files);
    host.write("proc/uptime", "500.00 0\n");
    host.bring(STEP);
    expect(host.run("switch run-p1")).toMatch(new RegExp(`^4 .*${why}.*rolled back$`));
    expect([host.log(), manifestsOf(host)]).toEqual([[], ["kube-vip.yaml"]]);
  });

  it("waits for the clients to reconnect if it was the holder", () => {
    const host = openHolder();
    host.standIn("sleep", 'echo "$1" >>log');
    host.bring(STEP, "switch");
    expect(host.log()).toEqual(["47", "1400"]);
  });

  it.each([
    ["2027-01-08T12:00:00", "2027-01-08T12:00:20", "s3", ["27"]],
    ["2028-02-29T23:59:50", "2028-03-01T00:00:10", "s3", ["27"]],
    ["2026-12-31T23:59:50", "2027-01-01T00:00:10", "s3", ["27"]],
    ["2027-01-08T12:00:00", "2027-01-08T12:00:47", "s3", []],
    ["2026-01-08T12:00:00", "2027-01-08T12:00:20", "s3", []],
    ["2027-01-08T12:00:00", "2027-01-08T12:00:00", "", []],
  ])(
    "waits for what is left of that, if the Lease moved at %s and it is %s for `%s`",
    (moved, now, holder, log) => {
      const host = openHolder();
      host.standIn("sleep", 'echo "$1" >>log');
      host.standIn("kubectl", `echo 'kube-system/plndr-cp-lock|${now}.000001Z|${holder}|${moved}.000001Z'`);
      host.bring(STEP, "switch");
      expect(host.log()).toEqual([...log, "1400"]);
    },
  );

  const variables = (settings: Readonly<Record<string, string>>): string =>
    `env:\n${Object.entries(settings)
      .map(([name, value]) => `- name: ${name}\n  value: "${value}"\n`)
      .join("")}`;
  const OF_BOTH = { cp_enable: "true", svc_enable: "true", address: "10.0.0.100" };

  /** A process with the name and the environment of kube-vip. */
  async function startKubeVip(host: StandInHost, env: Readonly<Record<string, string>>) {
    const child = spawn(host.at("kube-vip"), ["-c", "trap '' TERM; echo; read -r _"], { env });
    onTestFinished(() => void child.kill("SIGKILL"));
    await once(child.stdout, "data");
    host.link(`proc/${child.pid}`, `/proc/${child.pid}`);
    return child;
  }

  /** Runs the step on a host whose kube-vip deletes nothing, and lists the addresses that go before the step's own command. */
  function findDeleted(host: StandInHost): readonly string[] {
    const left = ["e0 inet 10.0.0.100/32", "e0 inet6 fd00::100/128", "e0 inet 10.0.0.200/32"];
    const others = ["e0 inet 10.0.0.3/24", "e0 inet 10.0.0.50/32", "kube-ipvs0 inet 10.0.0.200/32"];
    host.write("held", [...left, ...others].map((line) => `2: ${line}\n`).join(""));
    host.standIn("kubectl", "case $* in *services*) echo 10.0.0.200 10.0.0.3 10.0.0.201 ;; esac");
    host.precede("ip", 'case $* in "-o addr show to"*) grep -F " $5/" held; exit ;; esac');
    host.write(`${STATE}/staged/run-p1/keep`, "10.0.0.100\nfd00::100\n10.0.0.200\n10.0.0.50\n");
    host.bring(STEP, "switch");
    expect(host.log().at(-1)).toContain("mtu 1400");
    return host
      .log()
      .flatMap((line) => /^ip addr del (\S+) .*dev (\S+)$/.exec(line)?.slice(1).join(" ") ?? []);
  }

  it.each([
    [variables(OF_BOTH), ["10.0.0.100 e0", "10.0.0.200 e0"]],
    [variables({ svc_enable: "true", address: "10.0.0.100" }), ["10.0.0.200 e0"]],
    [variables({ cp_enable: "true", address: "api.lan" }), ["10.0.0.100 e0"]],
    [variables({ cp_enable: "true", address: "10.0.0.101" }), []],
    [
      'env: [{"name":"cp_enable","value":"1"},{"name":"vip_address","value":"10.0.0.100,fd00::100"}]',
      ["10.0.0.100 e0", "fd00::100/128 e0"],
    ],
  ])("deletes what is left of its addresses, and no others: %j", (manifest, deleted) => {
    expect(findDeleted(openHolder({ [MANIFEST]: manifest, dns: "10.0.0.100 api.lan\n" }))).toEqual(deleted);
  });

  it("ends a kube-vip that lingers, but leaves that of a DaemonSet its process and its Services", async () => {
    const host = openHolder({ [MANIFEST]: variables(OF_BOTH) });
    host.link("kube-vip", "/bin/sh");
    const own = await startKubeVip(host, OF_BOTH);
    const other = await startKubeVip(host, { svc_enable: "true" });
    const ended = once(own, "exit");
    expect(findDeleted(host)).toEqual(["10.0.0.100 e0"]);
    expect(await ended).toEqual([null, "SIGKILL"]);
    other.stdin.end("\n");
    expect(await once(other, "exit")).toEqual([0, null]);
  });

  it("is rolled back even if nobody can take over", () => {
    const host = openHolder();
    host.bring(STEP, "switch");
    host.write("pods", "");
    expect(host.run("revert run-p1")).toMatch(/^0 /);
    expect(host.log()).toEqual(["1400", "1500 kube-vip.yaml"]);
  });

  it("first stops the one that needs the virtual IP, and passes over a Lease that is no longer renewed", () => {
    const host = openHolder({ [`${FOLDER}/services.yaml`]: 'env: [{"name": "svc_enable", "value": "1"}]' });
    host.standIn("mv", 'case $2 in */.pointsman-off.*) basename "$1" >>log ;; esac; exec /bin/mv "$@"');
    host.bring(STEP, "switch");
    expect(host.log()).toEqual(["services.yaml", "kube-vip.yaml", "1400"]);
  });

  it.each([
    ["its timer", ["expire run-p1"], "first"],
    ["a reboot", ["booted"], "second"],
  ])("starts it again after a killed step by %s", (_, subcommands, boot) => {
    const host = openHolder();
    host.bring(STEP);
    host.precede("ip", 'case $* in *"mtu 1400") kill -9 "$(cat pid)" ;; esac');
    host.write(
      "program",
      read(host, "program").replace(
        "\nset -uf",
        () => `\n[ "$1" != switch ] || echo $$ >${host.at("pid")}; set -uf`,
      ),
    );
    host.run("switch run-p1");
    expect(manifestsOf(host)).toEqual([".pointsman-off.kube-vip.yaml"]);
    expect(read(host, "etc/systemd/system.control/pointsman-boot.service")).toContain("booted");
    host.boot(boot);
    host.write("proc/uptime", "999.00 0\n");
    for (const subcommand of subcommands) host.run(subcommand);
    expect(manifestsOf(host)).toEqual(["kube-vip.yaml"]);
  });

  it("keeps a manifest that was written meanwhile", () => {
    const host = openHolder();
    host.precede("ip", `case $* in *mtu*) echo new >${MANIFEST} ;; esac`);
    host.bring(STEP, "switch");
    expect([manifestsOf(host), read(host, MANIFEST)]).toEqual([["kube-vip.yaml"], "new\n"]);
  });
});

describe("A kubeadm node with IPv6", () => {
  const SECOND = "10.0.0.3 10.0.0.3 fd00::3 fd01::3";
  const FIRST = "fd00::3 fd01::3 fd00::1 fd01::1";

  it.each([
    [SECOND, FLAGS, "A=10.0.0.3,@ fd00::30 fd00::3:1 1:fd00::3\n", ["FD00:0::03", "fd01::3"]],
    [FIRST, KUBECONFIG, "server: https://[@]:6443\nboth: fd00::1,fd01:0::1\n", ["fd00::1", "fd01::1"]],
  ] as const)("updates only its addresses, in any spelling: %s", (pairs, path, text, [old, next]) => {
    const host = openNode({ [path]: text.replace("@", old) });
    expect(host.run(`movable ${pairs}`)).toBe("0");
    host.bring({ forward: [`kubeadm-move ${pairs}`] }, "switch");
    expect([read(host, path), host.log()]).toEqual([text.replace("@", next), ["restart kubelet"]]);
  });

  it.each([
    ["second family", SECOND, "fd00::3"],
    ["fd00::100 stays", FIRST, "fd00::100"],
  ])("is refused beforehand: %s", (cause, pairs, server) => {
    const host = openNode({ [KUBECONFIG]: `server: https://[${server}]:6443\n` });
    host.precede("ip", '[ "$2" != -6 ] || { echo 2: e0 inet6 fd00::3/64 scope global; exit; }');
    expect(host.run(`movable ${pairs}`)).toMatch(new RegExp(`^3 why .*${cause}`));
  });
});

describe("A kubeadm node that keeps its address", () => {
  it.each([
    ["restarts if it names a server that moves", {}, ["restart kubelet"]],
    ["is left alone behind a virtual address", { ...NAMED, dns: "10.1.0.100 api.lan\n" }, []],
  ])("%s", (_, files, log) => {
    const host = openNode(files);
    expect(host.run(`movable ${PAIRS}`)).toBe("0");
    host.bring(FOLLOW, "switch");
    expect(host.log()).toEqual(log);
  });
});

describe("A move by hand", () => {
  const [THERE, BACK] = [`by-hand r forward ${MOVE.forward[0]}`, `by-hand r revert ${MOVE.revert[0]}`];
  const DONE = "0 done kubeadm-move";
  const text = "server: https://10.0.0.1:6443\n- 10.1.0.1\n";
  const paths = [KUBECONFIG, FLAGS, API];
  const readAll = (host: StandInHost): readonly string[] => paths.map((path) => read(host, path));

  it("leaves the same files as a record, and restores them, also if it is repeated", () => {
    const [applied, manual] = [openNode({ [API]: text }), openNode({ [API]: text })];
    const old = readAll(manual);
    applied.bring(MOVE, "switch");
    expect([manual.run(THERE), manual.run(THERE)]).toEqual([DONE, DONE]);
    expect(readAll(manual)).toEqual(readAll(applied));
    expect(readAll(manual)).not.toEqual(old);
    expect([manual.run(BACK), manual.run(BACK)]).toEqual([DONE, DONE]);
    expect(readAll(manual)).toEqual(old);
  });

  it("has a rollback that `uninstall` would destroy, until it is undone", () => {
    const host = openNode({ [API]: text });
    const listed = [THERE, BACK].map((words) => [host.run(words), host.run("kept").trim()]);
    expect(listed).toEqual([
      [DONE, "0 rollback r"],
      [DONE, "0"],
    ]);
  });

  it("does not call work undone that it never did", () => {
    const host = openNode({ [KUBECONFIG]: "server: https://10.1.0.1:6443\n" });
    expect(host.run(BACK)).toMatch(/^4 why `kubeadm-move` never finished here/);
    expect(host.run(BACK)).toBe(DONE);
  });

  it("restores a line that was added between two attempts", () => {
    const host = openNode();
    for (const each of ["a: 10.0.0.1\n", "a: 10.0.0.1\nb: 10.1.0.1\n"]) {
      host.write(KUBECONFIG, each);
      expect([host.run(THERE), host.run(BACK)]).toEqual([DONE, DONE]);
      expect(read(host, KUBECONFIG)).toBe(each);
    }
  });

  it("undoes nothing if it fails, and asks an API server at the one address that it listens on", () => {
    const host = openNode({ [API]: "- --bind-address=10.0.0.3\n" });
    host.standIn("kubectl", "echo down; exit 1");
    expect(host.run(THERE)).toBe("4 why the API server is not ready at 10.1.0.3: down");
    expect(read(host, KUBECONFIG)).toContain("10.1.0.1");
    host.standIn("kubectl", "case $* in *https://10.1.0.3:6443*) ;; *) exit 1 ;; esac");
    expect(host.run(THERE)).toBe(DONE);
  });

  it.each([
    ["by-hand", 64],
    [`by-hand ../r forward kubeadm-move ${PAIRS}`, 64],
    [`by-hand r sideways kubeadm-move ${PAIRS}`, 64],
    ["by-hand r forward kubeadm-handover", 64],
    ["by-hand r forward ../activation/ufw", 64],
    ["by-hand r forward kubeadm-move a b", 3],
  ])("rejects `%s`", (words, code) => {
    expect(openNode().run(words)).toMatch(new RegExp(`^${code} why `));
  });
});

describe("The MTU in the CNI's config", () => {
  const CONFIG = "etc/cni/net.d/10-pods.conflist";
  const LOWER = { forward: ["node-cni 1400 cni0"], revert: ["node-cni 1500 cni0"] };

  it.each(['{"type":"bridge"}', '{\r\n"mtu" : 1500,\r\n"type": "bridge"}\r\n'])(
    "is set and restored in %j",
    (text) => {
      const host = openNode({ [CONFIG]: text, "etc/cni/net.d/00-old.conf.bak": "" });
      host.bring(LOWER, "switch");
      expect(JSON.parse(read(host, CONFIG))).toEqual({ type: "bridge", mtu: 1400 });
      expect([host.run("revert run-p1")[0], read(host, CONFIG)]).toEqual(["0", text]);
    },
  );

  it("is all that a rollback changes in a file that was edited since", () => {
    const host = openNode({ [CONFIG]: '{"type":"bridge"}' });
    host.bring(LOWER, "switch");
    host.write(CONFIG, '{"type":"bridge","mtu":1400,\n"next":{"mtu":1300}}');
    host.run("revert run-p1");
    expect(read(host, CONFIG)).toBe('{"type":"bridge","mtu":1500,\n"next":{"mtu":1300}}');
  });

  it.each([
    ["another file comes first", "etc/cni/net.d/00-multus.conf", "{}", ["0", 1500]],
    ["the file cannot be written", "bin/cp", "#!/bin/sh\nexit 1", ["4", 1400]],
  ])("does not keep a rollback from the pods if %s", (_, path, text, expected) => {
    const host = openNode({ [CONFIG]: '{"type":"bridge","mtu":1500}' });
    host.bring(LOWER, "switch");
    host.write(path, text);
    host.precede("ip", `[ "$*" != '-o link show dev cni0' ] || echo '3: cni0: <UP> mtu 1400 '`);
    expect([host.run("revert run-p1")[0], JSON.parse(read(host, CONFIG)).mtu]).toEqual(expected);
    expect(host.log()).toContain("ip link set dev cni0 mtu 1500");
  });

  it.each(['{"type":"calico"}', '[{"type":"bridge","mtu":1500},{"mtu":1450}]'])(
    "is not armed for %s",
    (text) => {
      expect(openNode({ [CONFIG]: text }).arm(LOWER)).toMatch(/^3 /);
    },
  );
});

describe("A control plane whose virtual address moves", () => {
  it("is refused beforehand without the CA's key", () => {
    const host = openNode({ [API]: "", [`${PKI}/apiserver.crt`]: "", [`${PKI}/apiserver.key`]: "" });
    expect(host.run("movable 10.0.0.3 10.0.0.3 10.0.0.1 10.1.0.1")).toMatch(/^3 why .*ca.key/);
  });

  it("does not point kube-proxy at an address that does not answer", () => {
    const host = openNode({ [API]: "" });
    host.standIn("kubectl", 'echo "$*" >>calls; case $* in *127.0.0.1*) ;; *) exit 1 ;; esac');
    host.bring({ forward: ["kubeadm-cluster 10.0.0.1 10.1.0.1"] });
    expect(host.run("switch run-p1")).toMatch(/^4 .*does not answer/);
    expect(read(host, "calls")).not.toContain("configmap");
  });
});

describe("The certificate of an API server", () => {
  const CERTIFY = { forward: ["kubeadm-certify 10.1.0.3 10.1.0.9"], revert: ["kubeadm-certify"] };
  const LEAF = `${PKI}/apiserver.crt`;

  function openServer(): StandInHost {
    const names = "subjectAltName=DNS:api.lan,IP:10.1.0.30,IP:::1\nextendedKeyUsage=serverAuth,clientAuth\n";
    const host = openNode({ [API]: "", [`${PKI}/names`]: names });
    const request = "openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes";
    const script = `${request} -x509 -subj /CN=ca -keyout ca.key -out ca.crt
      ${request} -subj /CN=api -keyout apiserver.key |
        openssl x509 -req -CA ca.crt -CAkey ca.key -set_serial 1 -days 9 -extfile names -out apiserver.crt`;
    execFileSync("sh", ["-ec", script], { cwd: host.at(PKI), stdio: "pipe" });
    return host;
  }

  it("gains the new addresses, keeps all else, and comes back", () => {
    const host = openServer();
    const old = new X509Certificate(read(host, LEAF));
    host.bring(CERTIFY, "switch");
    const signed = new X509Certificate(read(host, LEAF));
    const kept = (one: X509Certificate) => [
      one.subject,
      one.issuer,
      one.validTo,
      one.keyUsage,
      one.publicKey.export({ format: "jwk" }),
    ];
    expect(kept(signed)).toEqual(kept(old));
    expect(signed.subjectAltName).toBe(`${old.subjectAltName}, IP Address:10.1.0.9, IP Address:10.1.0.3`);
    expect(signed.verify(new X509Certificate(read(host, `${PKI}/ca.crt`)).publicKey)).toBe(true);
    host.run("revert run-p1");
    expect([read(host, LEAF), host.log()]).toEqual([old.toString(), []]);
  });

  it("is not restored once it has been renewed", () => {
    const host = openServer();
    host.bring(CERTIFY, "switch");
    host.write(LEAF, "renewed");
    expect([host.run("revert run-p1")[0], read(host, LEAF)]).toEqual(["0", "renewed"]);
  });

  it("stays if it cannot be signed", () => {
    const host = openServer();
    const old = read(host, LEAF);
    rmSync(host.at(`${PKI}/ca.key`));
    host.bring(CERTIFY);
    expect([host.run("switch run-p1")[0], read(host, LEAF)]).toEqual(["4", old]);
  });
});
