import { describe, expect, it } from "vitest";
import { splitBlocks } from "./blocks.js";
import { parsePieces } from "./pieces.js";

function outline(text: string, host: string | null = null): readonly string[] {
  return parsePieces({ file: "-", text, host }).map(
    ({ host, command, isTold, lines }) =>
      `${host}|${isTold ? "told" : command}|${lines.map((line) => line.printed).join("/")}`,
  );
}

describe("A paste", () => {
  it.each([
    "n1$ ip route",
    "root@n1:~# ip route",
    "ops@n1:/etc/netplan$ sudo ip route",
    "[root@n1 ~]# ip route",
    "n1:~ # ip route",
    "ops@corp.example@n1:~$ ip route",
    "n1 (after the reboot)$ ip route",
    "desk$ ssh root@n1 'ip route'",
    "$ ssh -i id_rsa n1 ip route",
    "$ ssh -4tt -p 22 -l ops n1 sudo ip route",
    "$ ssh -p2222 -oBatchMode=yes -o 'ProxyCommand ssh gw nc %h %p' ops@n1 ip route",
    "$ ssh -J ops@gw n1 -p 22 -- ip route",
    '$ sudo ssh ssh://ops@n1:22 "ip route"',
    "> n1$ ip route",
    "[root@n1:~]# ip route",
    "(venv) ops@n1:~$ ip route",
    "(base) [ops@n1 ~]$ ip route",
    "(venv) n1$ ip route",
    "ops@n1:~/my infra (main $%>)$ ip route",
    "[ops@n1 ~ (⎈ |k8s:default)]$ ip route",
    "(⎈|admin@prod:default) ops@n1:~$ ip route",
    "[12:03:44] ops@n1:~$ ip route",
    "12:03 ops@n1 ~ $ ip route",
    "[12:03:44 root@n1 ~]# ip route",
    "n1:~$ ip route",
    "n1:infra ops$ ip route",
    "^[[01;32mops@n1^[[00m:^[[01;34m~^[[00m$ ip route",
    "[01;32mops@n1[00m:~$ ip route",
    "ops\u001b(B\u001b[m@n1 ~> ip route",
    "┌──(kali㉿n1)-[~]\n└─$ ip route",
    "┌──(venv)─(root㉿n1)-[/etc]\n└─# ip route",
    "╭─ops@n1 ~/infra\n╰─$ ip route",
    "ops@n1 MINGW64 ~\n$ ip route",
    "ops@n1 ~> ip route",
    "root@n1 /e/netplan# ip route",
    "ops@n1 ~/i/k8s (main) [1]> ip route",
    "n1% ip route",
    "ops@n1 ~ % ip route",
    "➜  infra git:(main) ✗ ssh n1 ip route",
    "ops@n1 \ue0b0 ~ \ue0b0 ip route",
    "ops in 🌐 n1 in ~ took 2s\n❯ ip route",
    "root in n1 in infra on \ue0a0 main\n❯ ip route",
    "~/infra on \ue0a0 main\n❯ ssh n1 ip route",
    "ops@n1 ~ ❯ ip route",
    "PS C:\\Users\\A B> ssh n1 ip route",
    "[n1]: PS> ip route",
    "[ops@n1]: PS /home/ops> ip route",
    "=== n1 ===\n$ ip route",
    "--- n1 ---\n➜ ~ ip route",
    "==> n1.txt <==\n# ip route",
    "### n1\n```\n~\n❯ ip route",
    "=== n1: ip route ===",
    "On n1:\n$ ip route",
    "=== n1 ===\n[root@localhost ~]# ip route",
    "\u001b[01;32mroot@n1\u001b[00m:~# ip route",
  ])("has host and command in the prompt %j", (prompt) => {
    expect(outline(`${prompt}\r\n  one\u00a0 line\r\n`)).toEqual(["n1|ip route|one line"]);
  });

  it.each([
    "eth0@if5 UP 02:00:00:00:00:01 <BROADCAST,UP>",
    "--- 10.0.0.1 ping statistics ---",
    "100% packet loss",
    "└─812 /usr/bin/k3s",
    "wg-quick@wg0.service: 50% done",
    "==> /var/log/syslog <==",
    "=== routes ===",
    "eth0:",
    "=== Firewall ===",
    "--- ARP ---",
    "-- Reboot --",
    "wg-quick@wg0.service",
  ])("keeps %j as output", (line) => {
    expect(outline(`n1$ date\n${line}\n$ uptime`)).toEqual([`n1|date|${line}`, "n1|uptime|"]);
  });

  it.each([
    ["ansible all -a 'ip route'", "HOST | CHANGED | rc=0 >>\na\nb"],
    ['ansible all -o -m shell -a "ip route"', "HOST | CHANGED | rc=0 | (stdout) a\\nb"],
    [
      "ansible-playbook -v a.yml",
      'changed: [HOST] => {"cmd": ["ip", "route"], "stdout": "a\\nb", "stdout_lines": ["a", "b"]}',
    ],
    ["ansible-playbook a.yml", 'ok: [HOST] => {\n"cmd": "ip route",\n"out.stdout_lines": [\n"a",\n"b"'],
    ["ansible-playbook a.yml", "ok: [HOST] =>\n cmd: ip route\n msg:\n - a\n - 'b'"],
    ["pdsh -w n[1-2] ip route | sort", "HOST: a\nHOST: b"],
    ["clush -bw n[1-2] 'ip route'", "---------------\nHOST\n---------------\na\nb"],
    ["pssh -i -h hosts ip route", "[1] 16:32:38 [SUCCESS] root@HOST:22\na\nb"],
    ['for h in n1 n2; do echo "== $h"; ssh root@$h ip route; done', "== HOST\na\nb"],
  ])("separates the hosts of %s", (command, output) => {
    const text = [`desk$ ${command}`, ...["n1", "n2"].map((host) => output.replaceAll("HOST", host))].join(
      "\n",
    );
    expect(outline(text).slice(1)).toEqual(["n1|ip route|a/b", "n2|ip route|a/b"]);
  });

  it("gives shared output to each host of a node set", () => {
    expect(outline("---------------\ngw,n[09-10] (3)\n---------------\na").slice(1)).toEqual([
      "gw||a",
      "n09||a",
      "n10||a",
    ]);
  });

  it("follows an interactive login until it ends", () => {
    const hosts = outline("➜ ~ ssh n1\n➜ ~ ip a\n➜ ~ exit\n➜ ~ ip a").filter((each) => each.includes("ip a"));
    expect(hosts).toEqual(["n1|ip a|", "this host|ip a|"]);
  });

  it.each([
    "n1$ cat /etc/sysctl.conf\n# rfc3704\nnet.ipv4.conf.all.rp_filter = 1",
    "n1$ cat /etc/network/interfaces\n## uplink2\nauto eth1",
    "n1$ ./addresses\neth0: inet 10.0.0.2/24\neth1: inet 10.1.0.2/24",
    "n1$ ssh n2\nroot@n2: Permission denied (publickey).",
    "n1$ ssh n2\nHost key verification failed.",
    "n1$ ssh -fN -L 6443:localhost:6443 n2",
  ])("stays on the host after %j", (text) => {
    expect(outline(`${text}\n$ ip route`).filter((piece) => !piece.startsWith("n1|"))).toEqual([]);
  });

  it.each([
    ["=== Node 1 ===\na\n=== Node 2 ===\nb", "Node-2||b"],
    ["=== n1 ===\na\n=== firewall ===\nb", "firewall||b"],
    ["n1$ cat /etc/hosts\na\n### n2\n$ ip route\nb", "n2|ip route|b"],
  ])("starts another host in %j", (text, last) => {
    expect(outline(text).at(-1)).toBe(last);
  });

  it("masks a secret that Ansible has escaped", () => {
    expect(outline('ok: [n1] => {"msg": "a\\ntoken: \\"S3cr3t\\""}').join()).toMatch(
      /token: "?secret-not-copied/,
    );
  });

  it("keeps the host across unnamed prompts, but not an `ssh` target", () => {
    expect(outline("n1$ ssh n2 date\n$ uptime\n# ip rule")).toEqual([
      "n2|date|",
      "n1|uptime|",
      "n1|ip rule|",
    ]);
  });

  it("does not mistake an `ssh` option value for a host", () => {
    expect(outline("desk$ ssh -i id_rsa n1")).toEqual(["desk|ssh -i id_rsa n1|"]);
  });

  it("does not mistake a journal line for a prompt, and strips its control characters", () => {
    const line = "Dec  3 10:00:01 n1 CRON[4]: CMD (grep ^$ file)";
    expect(outline(`${line}\u001b]0;title\u0007\u0008`)).toEqual([`n1||${line.replace("  ", " ")}`]);
  });

  it("treats a comment as the operator's statement, except in a file", () => {
    expect(outline("# it hangs\nn1$ cat a.conf\n# old = 1\nnew = 2\n# n2, ping: lost")).toEqual([
      "this host|told|# it hangs",
      "n1|cat a.conf|new = 2",
      "n2|told|# n2, ping: lost",
    ]);
  });

  it.each([
    ["n1$ ip neigh", "n2", "n2"],
    ["n1$ journalctl", "ubuntu", "n1"],
    ["n1$ journalctl\nDec 3 10:00:00 n1.lan kernel: a", "n2", "n2"],
  ])("below %j assigns a journal line from %s to %s", (above, name, host) => {
    expect(outline(`${above}\nDec 3 10:00:01 ${name} k3s[7]: b`).at(-1)?.split("|")[0]).toBe(host);
  });

  it("assigns a journal line to the host that it names, unless the host is known", () => {
    const text = "Dec  3 10:00:01 n1 kernel: a\n2026-12-03T10:00:02+0000 n2 k3s[7]: b";
    expect(outline(text).map((piece) => piece.split("|")[0])).toEqual(["n1", "n2"]);
    expect(outline(text, "s1")).toHaveLength(1);
  });
});

it("A secret in a YAML block reaches no rule", () => {
  const rows = splitBlocks("$ cat config.yaml\ntoken: |\n  Blue7Walrus42x\nnode-ip: 10.0.0.1\n", undefined);
  expect(JSON.stringify(rows)).not.toContain("Blue7Walrus42x");
  expect(JSON.stringify(rows)).toContain("node-ip: 10.0.0.1");
});
