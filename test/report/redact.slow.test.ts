import { appendFileSync, cpSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, it } from "vitest";
import { isIPv6, parseIp, wideBitsOf } from "#model/ip/index.js";
import { runHere } from "../cli/in-process.js";
import { ROOT } from "../repository/root.js";
import { makeScratch } from "../run/incident-plan.js";
import { diagnosisOf, event, ROLLED_BACK, reportOn, save, writeIncident } from "./subjects.js";

const { path: folder, remove } = makeScratch();
afterAll(remove);

const ADDRESSES = /(?<![\d.])\d+\.\d+\.\d+\.\d+(?!\d)|(?:[0-9a-f]{2}:){5}[0-9a-f]{2}/g;

/** Redacts lines of evidence from the host `alpha`. */
function redactLines(lines: readonly string[], hides: readonly string[] = []): readonly string[] {
  const { markdown } = reportOn({
    diagnosis: save(folder, "lines.json", [diagnosisOf("alpha", lines)]),
    redacts: true,
    hides,
  });
  return markdown.match(/(?<=^\| `host-1` \| `).*(?=` \| line)/gm) ?? [];
}

function sharedBits(texts: readonly string[]): readonly number[] {
  const bits = texts
    .map(parseIp)
    .map((ip) => (ip !== null && isIPv6(ip) ? wideBitsOf(ip) : BigInt(Number(ip ?? -1))));
  return bits.flatMap((one) => bits.map((other) => (one === other ? 0 : (one ^ other).toString(2).length)));
}

describe("A redacted report", () => {
  it.each([
    ["the incident", () => writeIncident(folder)],
    ["a run", () => ({ run: { name: ROLLED_BACK, stateFolder: folder } })],
  ])("on %s contains no original value, and is otherwise unchanged", async (_, write) => {
    const request = await write();
    const [whole, redacted] = [reportOn(request), reportOn({ ...request, redacts: true })];
    const originals = new Set(whole.markdown.match(ADDRESSES)?.filter((address) => address !== "0.0.0.0"));
    expect(originals.size).toBeGreaterThan(15);
    for (const text of [redacted.markdown, redacted.html]) {
      expect(text.match(ADDRESSES)?.filter((address) => originals.has(address))).toEqual([]);
      expect(text).not.toMatch(
        /nl-k8s|nl-pve|r5c|inc-0004|stale-loop|evidence\.txt|networking\.nix|taken-back|ops@|desk|[`>]home[`<]|segment main/i,
      );
      expect(text).not.toContain(folder);
    }
    expect(new Set(redacted.markdown.match(ADDRESSES)).size).toBe(
      new Set(whole.markdown.match(ADDRESSES)).size,
    );
    const withoutDiffs = whole.markdown.replace(/^```\n--- a\/.*?^```\n\n/gms, "");
    expect(redacted.markdown.split("\n")).toHaveLength(withoutDiffs.split("\n").length + 1);
  });

  it.each([
    [
      "IPv4",
      ["10.0.0.1", "10.10.0.2", "10.10.0.130", "10.10.1.2", "10.11.0.2", "192.168.1.1", "203.0.113.9"],
    ],
    ["IPv6", ["2001:db8::1", "2001:db8::2", "2001:db8:1::1", "fd00::1", "fe80::56e1:adff:fea5:1d0f"]],
  ])("keeps how many bits addresses of %s share", (_, addresses) => {
    const hidden = redactLines(addresses);
    expect(hidden.filter((address) => addresses.includes(address))).toEqual([]);
    expect(sharedBits(hidden)).toEqual(sharedBits(addresses));
  });

  it("maps a network address to a network address", () => {
    const [four, six] = redactLines(["10.10.0.0/16 10.10.0.7", "fd00:1::/64 fd00:1::7"]);
    expect(four).toMatch(/^(?!10\.10\.)(\d+\.\d+)\.0\.0\/16 \1\.0\.7$/);
    expect(six).toMatch(/^(?!fd00:1:)(fd[0-9a-f:]+?)::\/64 \1::7$/);
  });

  it.each([
    ["ALPHA etcd-alpha-0 alpha.example.org", /^host-1 etcd-host-1-0 host-1\.domain-1$/],
    [
      "54:E1:AD:A5:1D:0F 54-e1-ad-a5-1d-0f 54e1.ada5.1d0f enx54e1ada51d0f",
      /^(02:00:5e:00:00:01 ){3}enx02005e000001$/,
    ],
    [
      "MAC=54:e1:ad:a5:1d:0f:54:e1:ad:a5:1d:10:08:00 mac:54:e1:ad:a5:1d:0f",
      /^MAC=02:00:5e:00:00:01:02:00:5e:00:00:02 mac:02:00:5e:00:00:01$/,
    ],
    [
      "10.9.8.7.8472 > 10.9.8.7:53 to:10.9.8.7 ::ffff:10.9.8.7",
      /^(?!10\.9\.8)([\d.]+)\.8472 > \1:53 to:\1 ::ffff:\1$/,
    ],
    [
      "[2001:db8::7]:2380 2001:db8::7: 2001:db8::7.22 addr:2001:db8::7",
      /^\[(?!2001:db8)([\w:]+)\]:2380 \1: \1\.22 addr:\1$/,
    ],
    [
      "ops@desk:~/net/up.sh C:\\Users\\ops\\a.txt /etc/acme/net.conf.",
      /^user-1@host-2:path-1 path-2 path-3\.$/,
    ],
    ["https://ops:word@hooks.acme.example/T1?k=2 registry.acme.com", /^https:\/\/domain-1\/path-1 domain-2$/],
    [
      'Nov 22 19:52:01 beta k3s[1]: node="gamma" Acme',
      /^Nov 22 19:52:01 host-2 k3s\[1\]: node="host-3" name-1$/,
    ],
  ])("replaces %s", (line, wanted) => {
    expect(redactLines([line], ["acme"])[0]).toMatch(wanted);
  });

  it("finds an address or a name between any punctuation", () => {
    const signs = ["", " ", ".", ":", "/", "-", "_", "=", "@", "(", "%", ",", "1:", "to:", "x/"];
    for (const original of ["10.9.8.7", "2001:db8::7", "54:e1:ad:a5:1d:0f", "alpha"]) {
      const lines = signs.map((before) =>
        signs.map((after) => `x ${before}${original}${[...after].reverse().join("")} x`).join(" "),
      );
      const hidden = redactLines(lines);
      expect(hidden).toHaveLength(lines.length);
      expect(hidden.filter((line) => line.includes(original))).toEqual([]);
    }
  });

  it("keeps values that identify nothing", () => {
    const line =
      "0.0.0.0/0 127.0.0.1 255.255.0.0 224.0.0.18 ::1 ff02::1 ff:ff:ff:ff:ff:ff 19:52:01 /16 to /8. i/o eth0@if5 /proc/net/snmp net.ipv4.ip_forward";
    expect(redactLines([line])).toEqual([line]);
  });

  it("knows the names of a fleet and a cluster from fields, whatever the sentences say", () => {
    const request = {
      watch: save(folder, "named", [
        event(0, "start", { fleet: "attic" }),
        event(1, "alarm", { summary: "attic is down" }),
      ]),
      diagnosis: save(folder, "named.json", [
        diagnosisOf("alpha", [], {}, { cluster: "cellar", summary: "No VIP in cellar." }),
      ]),
    };
    expect(new Set(reportOn(request).markdown.match(/attic|cellar/g)).size).toBe(2);
    expect(reportOn({ ...request, redacts: true }).markdown).not.toMatch(/attic|cellar/);
  });

  it("hides the API server's names in the changes, under any domain", async () => {
    const fleet = join(folder, "vip");
    cpSync(join(ROOT, "examples", "control-plane"), fleet, { recursive: true });
    appendFileSync(join(fleet, "s1", "config.yaml"), "tls-san: [api.acme.fi]\n");
    await runHere(fleet, "plan --fleet pointsman.yaml --from . --change vip.yaml -o plan.json".split(" "));
    const plan = join(fleet, "plan.json");
    expect(reportOn({ plan }).html).toContain("acme");
    expect(reportOn({ plan, redacts: true }).html).not.toContain("acme");
  });

  it("gives no host the name of another, and replaces a common word only as a value", () => {
    const alert = event(0, "alarm", {
      hosts: ["host-2", "router", "host-1"],
      summary: "`router` is the router of `host-1`",
    });
    const { markdown } = reportOn({
      watch: save(folder, "events", [event(0, "start", { summary: "Watching 3 hosts of `attic`." }), alert]),
      redacts: true,
    });
    expect(markdown).toContain("`host-4` is the router of `host-5`");
    expect(markdown).not.toMatch(/host-[12]|attic/);
  });
});
