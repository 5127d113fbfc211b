import { describe, expect, it } from "vitest";
import { parsePieces } from "./pieces.js";

function outline(text: string, host: string | null = null): readonly string[] {
  return parsePieces({ file: "-", text, host }).map(
    ({ host, command, isTold, lines }) =>
      `${host}|${isTold ? "told" : command}|${lines.map((line) => line.text).join("/")}`,
  );
}

describe("A paste", () => {
  it.each([
    "n1$ ip route",
    "root@n1:~# ip route",
    "ops@n1:/etc/netplan$ sudo ip route",
    "[root@n1 ~]# ip route",
    "n1:~ # ip route",
    "n1 (after the reboot)$ ip route",
    "desk$ ssh root@n1 'ip route'",
    "$ ssh -i key n1 ip route",
    "$ ssh -4tt -p 22 -l ops n1 sudo ip route",
    "$ ssh -p2222 -oBatchMode=yes -o 'ProxyCommand ssh gw nc %h %p' ops@n1 ip route",
    "$ ssh -J ops@gw n1 -p 22 -- ip route",
    '$ sudo ssh ssh://ops@n1:22 "ip route"',
    "> n1$ ip route",
    "\u001b[01;32mroot@n1\u001b[00m:~# ip route",
  ])("has host and command in the prompt %j", (prompt) => {
    expect(outline(`${prompt}\r\n  one\u00a0 line\r\n`)).toEqual(["n1|ip route|one line"]);
  });

  it("keeps the host over prompts without a name, but not that of `ssh`", () => {
    expect(outline("n1$ ssh n2 date\n$ uptime\n# ip rule")).toEqual([
      "n2|date|",
      "n1|uptime|",
      "n1|ip rule|",
    ]);
  });

  it("takes no value of an option of `ssh` for a host", () => {
    expect(outline("desk$ ssh -i key n1")).toEqual(["desk|ssh -i key n1|"]);
  });

  it("takes no line of the journal for a prompt, and leaves no control character in it", () => {
    const line = "Dec  3 10:00:01 n1 CRON[4]: CMD (grep ^$ file)";
    expect(outline(`${line}\u001b]0;title\u0007\u0008`)).toEqual([`n1||${line.replace("  ", " ")}`]);
  });

  it("takes a comment for what is told, but not in a file", () => {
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
  ])("below %j gives a line of the journal of %s to %s", (above, name, host) => {
    expect(outline(`${above}\nDec 3 10:00:01 ${name} k3s[7]: b`).at(-1)?.split("|")[0]).toBe(host);
  });

  it("gives a line of the journal to the host that it names, unless the host is known", () => {
    const text = "Dec  3 10:00:01 n1 kernel: a\n2026-12-03T10:00:02+0000 n2 k3s[7]: b";
    expect(outline(text).map((piece) => piece.split("|")[0])).toEqual(["n1", "n2"]);
    expect(outline(text, "s1")).toHaveLength(1);
  });
});
