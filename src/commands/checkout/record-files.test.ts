import { execSync, spawnSync } from "node:child_process";
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { parseSurvey } from "#hosts/discover/index.js";
import type { SessionOf } from "#hosts/probe/index.js";
import { hostId, need, ok, sha256Of } from "#model/index.js";
import { type HeldFile, loadFleet, SHARED_FINDINGS } from "#workspace/index.js";
import { saveFiles } from "../../../test/builders/saved-fleet.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { parseFiles } from "./read-files.js";
import { recordFiles } from "./record-files.js";

const AT = "/etc/netplan/lan.yaml";
const PATH = `hosts/n1${AT}`;
const FLEET = "version: 1\nname: s\nhosts: { n1: { configuration: [{ netplan: hosts/n1/etc/netplan }] } }\n";
const lan = (mtu: number): string => `network:\n  ethernets:\n    eth0:\n      mtu: ${mtu}\n`;
const wifi = (password: string): string =>
  `network:\n  wifis:\n    wl0:\n      access-points:\n        home:\n          password: ${password}\n`;

type Files = Readonly<Record<string, string>>;

/** The host is a directory, in which a real shell runs the script. */
async function record(
  own: Files,
  held: Files,
  earlier: readonly HeldFile[] = [],
  { prepare = (_: string) => {}, isSurveyed = true, survey: surveyed = "" } = {},
) {
  const folder = saveFiles({ "pointsman.yaml": FLEET });
  const root = join(folder, "root");
  writeFiles(join(folder, "hosts/n1"), own);
  mkdirSync(root);
  writeFiles(root, held);
  prepare(root);
  const sessionOf: SessionOf = async () =>
    ok({
      close: async () => {},
      run: async ({ words: [shell = "", ...words] }) => {
        const inRoot = words.map((word) => (word.startsWith("/") ? root + word : word));
        const { stdout, stderr } = spawnSync(shell, inRoot, { encoding: "utf8" });
        return { kind: "ended", code: 0, stdout, stderr };
      },
    });
  const survey = parseSurvey(`${surveyed}end\n`);
  if (survey === null) throw new Error("no survey");
  const fleetFile = join(folder, "pointsman.yaml");
  const { fleet } = need(loadFleet(fleetFile));
  const surveys = new Map([[hostId("n1"), { ...survey, files: new Map(Object.entries(held)) }]]);
  return recordFiles({
    fleet,
    fleetFile,
    sessionOf,
    hosts: [hostId("n1")],
    surveys: isSurveyed ? surveys : new Map(),
    earlier,
  });
}

const PLACE = { host: "n1", path: PATH, at: AT };
const AGREED = { ...PLACE, text: lan(1500), agreed: sha256Of(lan(1500)) };

it("A new network file that the login may not read is named, and no other file", async () => {
  const survey = "unreadable /etc/netplan/99.yaml\nlarge /etc/hosts\n";
  const { unread } = await record({ [AT]: lan(1500) }, { [AT]: lan(1500) }, [], { survey });
  expect(unread).toEqual(["hosts/n1/etc/netplan/99.yaml"]);
});

describe("A host's file is recorded", () => {
  it.each([
    ["is the same", lan(1500)],
    ["has another comment", `# by hand\n${lan(1500)}\n`],
  ])("as the checkout's if it %s", async (_, held) => {
    expect(await record({ [AT]: lan(1500) }, { [AT]: held })).toEqual({ files: [AGREED], unread: [] });
  });

  it.each([lan(9000), lan(9000).trimEnd(), ""])(
    "as it is, with the version that both last had: %j",
    async (text) => {
      const { files } = await record({ [AT]: lan(1500) }, { [AT]: text }, [{ ...AGREED, isOld: true }]);
      expect(files).toEqual([{ ...AGREED, text }]);
    },
  );

  it("as before if the checkout has gone on, and the host has only gained a comment", async () => {
    const { files } = await record({ [AT]: lan(9000) }, { [AT]: `# x\n${lan(1500)}` }, [
      { ...AGREED, isOld: true },
    ]);
    expect(files).toEqual([AGREED]);
  });

  it.each([
    [SECRET_MARK, false],
    ["planted-secret", false],
    ["another-secret", true],
  ])("without its secret, where the checkout has %s", async (own, isOther) => {
    const { files } = await record({ [AT]: wifi(own) }, { [AT]: wifi("planted-secret") });
    expect(files).toMatchObject([{ text: wifi(SECRET_MARK) }]);
    expect(files[0]?.hasOtherSecret ?? false).toBe(isOther);
    expect(JSON.stringify(files)).not.toContain(sha256Of(wifi("planted-secret")));
  });

  it.each([
    ["planted-secret", false],
    ["another-secret", true],
  ])("with other lines, and whether its secret differs from %s", async (own, isOther) => {
    const { files } = await record(
      { [AT]: `${wifi(own)}      mtu: 1400\n` },
      { [AT]: wifi("planted-secret") },
    );
    expect(files).toEqual([{ ...PLACE, text: wifi(SECRET_MARK), ...(isOther && { hasOtherSecret: true }) }]);
  });

  const DNSMASQ = "/etc/dnsmasq.conf";
  const served = (option: string, size: number): string => `dhcp-option=${option}\ncache-size=${size}\n`;

  it.each([
    ["another line", served("43,planted", 9), { text: served(`43,${SECRET_MARK}`, 9) }],
    ["that line", served("44,planted", 1), { text: served(`43,${SECRET_MARK}`, 1), hasOtherSecret: true }],
  ])("without a value that the checkout has masked by hand, if %s differs", async (_, held, wanted) => {
    const own = { [AT]: lan(1500), [DNSMASQ]: served(`43,${SECRET_MARK}`, 1) };
    const { files } = await record(own, { ...own, [DNSMASQ]: held });
    expect(files).toEqual([AGREED, { ...PLACE, path: `hosts/n1${DNSMASQ}`, at: DNSMASQ, ...wanted }]);
  });

  it("from the committed findings, if the host is down and was never read here", async () => {
    const digests = { [PATH]: sha256Of(lan(1500)) };
    const folder = saveFiles({ "pointsman.yaml": FLEET, [SHARED_FINDINGS]: JSON.stringify({ digests }) });
    const fleetFile = join(folder, "pointsman.yaml");
    const commitAndRecord = async (text: string) => {
      writeFiles(folder, { [PATH]: text });
      execSync("git init -q && git add . && git -c user.name=a -c user.email=a@lan commit -qm a", {
        cwd: folder,
      });
      const { fleet } = need(loadFleet(fleetFile));
      const sessionOf = () => Promise.reject(new Error("The host is down."));
      return (await recordFiles({ fleet, fleetFile, sessionOf, hosts: [], surveys: new Map(), earlier: [] }))
        .files;
    };
    expect(await commitAndRecord(lan(1500))).toEqual([]);
    expect(await commitAndRecord(lan(9000))).toEqual([{ ...PLACE, text: lan(1500), isOld: true }]);
  });

  it("as missing, beside a new network file and one that no plan may remove", async () => {
    const held = { "/etc/netplan/new.yaml": lan(1500), "/etc/hosts": "" };
    const { files } = await record({ [AT]: lan(1500) }, held);
    expect(files.map(({ at, text, isUnlisted }) => [at, text, isUnlisted])).toEqual([
      ["/etc/netplan/new.yaml", lan(1500), undefined],
      ["/etc/hosts", "", true],
      [AT, null, undefined],
    ]);
  });
});

describe("A file is named as not read", () => {
  it("if the host has none of its network files where the checkout has them", async () => {
    expect(await record({ [AT]: lan(1500) }, {})).toEqual({ files: [], unread: [PATH] });
  });

  it("if it is a secret as a whole", async () => {
    const own = { [AT]: lan(1500), "/etc/wireguard/wg0.key": "cGxhbnRlZC1zZWNyZXQtcGxhbnRlZA==\n" };
    expect(await record(own, own)).toEqual({ files: [AGREED], unread: ["hosts/n1/etc/wireguard/wg0.key"] });
  });

  it("and keeps its old entry, if it is no text", async () => {
    const earlier = [{ ...AGREED, isOld: true } as const];
    const asFolder = (root: string): void => {
      rmSync(root + AT);
      mkdirSync(root + AT);
    };
    const read = await record({ [AT]: lan(1500) }, { [AT]: "" }, earlier, { prepare: asFolder });
    expect(read).toEqual({ files: earlier, unread: [PATH] });
  });

  it("if the answer is cut short", () => {
    expect(parseFiles("file\n a\n\nend\n", ["/a"])).toEqual(new Map([["/a", "a\n"]]));
    expect(parseFiles("file\n a\n", ["/a"]).size).toBe(0);
  });
});

it.each([
  ["stays stock", "# Nothing\n", "unchanged"],
  ["is seen to change", "vm.swappiness = 1\n", "changed"],
])("A stock file %s on a host that is not surveyed again", async (_, text, stock) => {
  const place = { host: "n1", path: "hosts/n1/etc/sysctl.conf", at: "/etc/sysctl.conf" };
  const earlier = [{ ...place, text: "# Nothing\n", stock: "unchanged", isUnlisted: true } as const];
  const { files } = await record({}, { [place.at]: text }, earlier, { isSurveyed: false });
  expect(files).toEqual([{ ...place, text, stock, isUnlisted: true }]);
});
