import { describe, expect, it } from "vitest";
import type { RuleCommand } from "#model/index.js";
import { type Family, IPV4, IPV6 } from "#model/ip/index.js";
import { parseUfwCommand } from "./parse-command.js";
import { runUfw } from "./run-commands.js";

const source = { file: "f", line: 1, column: 1 };
const SSH = "-p tcp -m tcp --dport 22 -j ACCEPT";
const WEB = "-s 10.0.0.5/32 -p tcp -m multiport --dports 80,443 -j ACCEPT";

/** The rules for input after one command; null if they are not known. */
function run(line: string, rules: readonly string[] = [SSH, WEB], family: Family = IPV4) {
  const own = { table: "filter", name: `ufw${family === IPV4 ? "" : "6"}-user-input`, source };
  const running = rules.map((text): RuleCommand => ({ ...own, verb: "append", text }));
  const command = parseUfwCommand(line.split(" "));
  const made = command && runUfw({ family, running, stored: () => [], skipped: 0 }, [{ ...command, source }]);
  return (
    made?.flatMap(({ verb, name, text }) => (verb === "append" && name === own.name ? text : [])) ?? null
  );
}

describe("A command of ufw", () => {
  it.each([
    ["allow 53", [SSH, WEB, "-p tcp --dport 53 -j ACCEPT", "-p udp --dport 53 -j ACCEPT"]],
    ["allow in on eth0 log from 10.1.0.0/16", [SSH, WEB, "-i eth0 -s 10.1.0.0/16 -j ACCEPT"]],
    ["allow ssh", ["-p tcp --dport 22 -j ACCEPT", WEB]],
    ["deny 22/tcp", ["-p tcp --dport 22 -j DROP", WEB]],
    ["prepend reject 25/tcp", ["-p tcp --dport 25 -j REJECT", SSH, WEB]],
    ["insert 2 deny from 10.0.0.5", [SSH, "-s 10.0.0.5 -j DROP", WEB]],
    ["delete allow OpenSSH", [WEB]],
    ["delete allow proto tcp from 10.0.0.5 to any port 443,80", [SSH]],
    ["--force delete 2", [SSH]],
    ["delete allow 22", [SSH, WEB]],
    ["delete deny 22/tcp", [SSH, WEB]],
    ["route allow from 10.42.0.0/16", [SSH, WEB]],
    ["allow Unheard", null],
  ])("`%s` leaves the rules that ufw 0.36 does", (line, rules) => {
    expect(run(line)).toEqual(rules);
  });

  it("with an address changes only the rules of its family", () => {
    expect(run("allow from 10.0.0.5", [SSH], IPV6)).toEqual([SSH]);
  });

  it("with a number is not followed if two rules may be one", () => {
    expect(run("--force delete 2", [SSH, SSH.replaceAll("tcp", "udp"), WEB])).toBeNull();
  });
});
