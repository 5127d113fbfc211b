import { execFileSync, spawnSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { type HostLimits, hostId, type Issue } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import { readSnapshot } from "./index.js";

const HAS_JQ = spawnSync("jq", ["--version"]).status === 0;
const IS_REQUIRED = process.env["CI"] !== undefined && process.env["CI"] !== "";
const FEW: HostLimits = { links: 2, routes: 2, entries: 2 };

function read(file: string, text: string, limits?: HostLimits): ReturnType<typeof readSnapshot> {
  const files = new Map([
    ["wiring.json", '{"segments":{}}'],
    [`hosts/a/${file}`, text],
  ]);
  return readSnapshot({ read: (path) => files.get(path) ?? null, list: () => [`hosts/a/${file}`] }, limits);
}

function errorsOf(reading: ReturnType<typeof readSnapshot>): readonly Issue[] {
  return reading.ok ? [] : reading.error;
}

function destinationsOf(reading: ReturnType<typeof readSnapshot>): readonly string[] {
  const routes = reading.ok ? reading.value.snapshot.hosts.get(hostId("a"))?.routes : undefined;
  return routes?.map(({ destination }) => formatPrefix(destination)) ?? [];
}

function routes(count: number, protocol?: string): readonly object[] {
  return Array.from({ length: count }, (_, n) => ({
    dst: `11.${n >> 8}.${n & 255}.0/24`,
    dev: "e0",
    protocol,
  }));
}

/** The file after running the command that its error message suggests. */
function followAdvice(file: string, text: string): string {
  const command = /`([^`]+)`$/.exec(errorsOf(read(file, text, FEW))[0]?.hint ?? "")?.[1] ?? "false";
  const cwd = mkdtempSync(join(tmpdir(), "pointsman-advice-"));
  try {
    mkdirSync(join(cwd, "hosts/a"), { recursive: true });
    writeFileSync(join(cwd, "hosts/a", file), text);
    execFileSync("sh", ["-c", command], { cwd });
    return readFileSync(join(cwd, "hosts/a", file), "utf8");
  } finally {
    rmSync(cwd, { recursive: true, force: true });
  }
}

describe("A host with many routes", () => {
  it("may have as many daemon routes as other routes, and any number of IPv6 routes", () => {
    const ipv6 = [1, 2, 3].map((n) => ({ dst: `2001:db8:${n}::/48`, dev: "e0", protocol: "bird" }));
    const text = JSON.stringify([...routes(2, "bird"), ...routes(2, "static"), ...ipv6]);
    expect(destinationsOf(read("route.json", text, FEW))).toHaveLength(4);
  });

  it("is rejected, with a command that removes the routes of the commonest protocol", () => {
    const text = JSON.stringify([...routes(1, "ospf"), ...routes(2, "bird")]);
    expect(errorsOf(read("route.json", text, FEW))).toMatchObject([
      {
        message: "The host has more routes than the limit of 2. Most have protocol `bird`.",
        hint: 'Remove those routes, except for the default route and routes to hosts in the fleet. To keep only the default one, run this in the snapshot directory: `jq -c \'map(select(.protocol != "bird" or .dst == "default"))\' hosts/a/route.json > kept && mv kept hosts/a/route.json`',
      },
    ]);
  });

  // The quick tests need no package of the system; continuous integration installs jq, and fails without it.
  it.skipIf(!HAS_JQ && !IS_REQUIRED).each(["bird", "it's", undefined])(
    "is read after that command, for protocol %s",
    (protocol) => {
      const own = [
        { dst: "default", dev: "e0", protocol },
        { dst: "10.0.0.0/8", dev: "e0", protocol: "dhcp" },
      ];
      const kept = followAdvice("route.json", JSON.stringify([...own, ...routes(3, protocol)]));
      expect(destinationsOf(read("route.json", kept, FEW))).toEqual(["0.0.0.0/0", "10.0.0.0/8"]);
    },
  );

  it.each([" proto bird", ""])(
    "is read after that command for plain text, for routes with `%s`",
    (protocol) => {
      const hops = "\tnexthop via 10.0.0.1 dev e0\n\tnexthop via 10.0.0.2 dev e0\n";
      const own = `default${protocol}\n${hops}10.0.0.0/8 dev e0 proto kernel\n`;
      const learnt = [1, 2, 3].map((n) => `11.0.${n}.0/24${protocol}\n${hops}`);
      expect(followAdvice("route.txt", own + learnt.join(""))).toBe(own);
    },
  );
});

describe("A list of several batches", () => {
  const all = routes(1500).map((route) => ({ ...route, padding: "x".repeat(1000) }));
  const text = JSON.stringify(all, null, 1);

  it("is read completely", () => {
    expect(destinationsOf(read("route.json", text))).toHaveLength(1500);
  });

  it("is rejected at the location of a malformed element", () => {
    const [issue] = errorsOf(read("route.json", text.replace('"11.5.200.0/24"', "7")));
    expect(issue?.message).toContain("1480.dst");
    expect(issue?.source).toMatchObject({ line: 3 + 5 * 1480, column: 10 });
  });

  it("is rejected only for its end if it is truncated", () => {
    const issues = errorsOf(read("route.json", text.replace("11.0.0.0/24", "nowhere").slice(0, -1)));
    expect(issues.map(({ message }) => message)).toEqual(["Expected JSON, found the end of the file."]);
  });
});

it("A host may have as many virtual links as others, and no more.", () => {
  const links = (count: number, linkinfo?: object): readonly object[] =>
    Array.from({ length: count }, (_, n) => ({ ifname: `${linkinfo ? "v" : "e"}${n}`, mtu: 1500, linkinfo }));
  const dummy = { info_kind: "dummy" };
  expect(errorsOf(read("addr.json", JSON.stringify([...links(2), ...links(2, dummy)]), FEW))).toEqual([]);
  expect(errorsOf(read("addr.json", JSON.stringify(links(3, dummy)), FEW))).toMatchObject([
    {
      message: "The host has more interfaces than the limit of 2.",
      hint: "Remove interfaces that the fleet does not use, such as container interfaces, from the host's snapshot files.",
    },
  ]);
});

it("Too many neighbours are refused.", () => {
  const neighbours = [1, 2, 3].map((n) => ({ dst: `10.0.0.${n}`, dev: "e0", state: ["STALE"] }));
  expect(errorsOf(read("neigh.json", JSON.stringify(neighbours), FEW))).toMatchObject([
    {
      message: "The file has more entries than the limit of 2.",
      hint: "Remove entries that do not affect the fleet.",
    },
  ]);
});

it("Endlessly nested brackets are an error with a location.", () => {
  expect(errorsOf(read("route.json", "[".repeat(1_000_000)))).toMatchObject([{ source: { column: 501 } }]);
});

it("A list may have more than 64 Mi characters, and firewall rules may not.", () => {
  const long = `[${`{}${" ".repeat(2 ** 20)},`.repeat(64)}{}]`;
  expect(errorsOf(read("neigh.json", long))).toEqual([]);
  expect(errorsOf(read("ipset.txt", long))).toMatchObject([
    {
      message: "The file has 67109060 characters, more than the limit of 67108864.",
      hint: "Remove entries that do not affect the fleet, such as long blocklists. If you delete the file instead, results that depend on it are unknown.",
    },
  ]);
});
