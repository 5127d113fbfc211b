import { describe, expect, it } from "vitest";
import { EXIT } from "#output/terminal/index.js";
import type { PlanFile } from "#plan/file/index.js";
import type { Files } from "../../test/builders/plan-files.js";
import { lanStanzas, onBothSides, smallSite } from "../../test/builders/small-site.js";
import { writeSite } from "../../test/builders/written-site.js";

const TEXTS = {
  ifupdown: lanStanzas(2).replaceAll("::2/", "::3/").replace("0.2/24", "0.3/24"),
  netplan: "network:\n  ethernets:\n    e0:\n      addresses: [10.0.0.3/24]\n",
  networkd: "[Match]\nName=e0\n[Network]\nAddress=10.0.0.3/24\n",
} as const;
const FORMATS = ["ifupdown", "netplan", "networkd"] as const;
const LINK = "h/etc/systemd/network/10-nic.link";
const RULE = "h/etc/udev/rules.d/70-net.rules";
const PLAN = "plan --fleet pointsman.yaml --from before --json";

const naming = (name: string, match = "MACAddress=52:54:00:00:00:01"): string =>
  `[Match]\n${match}\n[Link]\nName=${name}\n`;
const rule = (name: string): string =>
  `SUBSYSTEM=="net", ATTR{address}=="52:54:00:00:00:01", NAME="${name}"\n`;

/** `edit` gives the new network file. */
async function planEdit(format: (typeof FORMATS)[number], more: Files, edit = (text: string) => text) {
  const site = writeSite({ ...smallSite(format, TEXTS[format], edit(TEXTS[format])), ...more });
  const { code, stdout } = await site.run(`${PLAN} --to after --guarded`);
  return { code, plan: JSON.parse(stdout) };
}

async function planRename(format: (typeof FORMATS)[number], names: string, more: Files = {}) {
  const change = `{ version: 1, changes: [{ hosts: h, rename: { ${names} } }] }`;
  const site = writeSite({ ...smallSite(format, TEXTS[format], ""), "change.yaml": change, ...more });
  const { code, stdout, stderr } = await site.run(`${PLAN} --change change.yaml`);
  return {
    code,
    text: stdout + stderr,
    step: stdout === "" ? undefined : (JSON.parse(stdout) as PlanFile).guarded?.batches[0]?.[0],
  };
}

const followed = (text: string): string => text.replaceAll("e0", "lan0");

describe("netplan's `set-name`", () => {
  const setName = (name: string) => (text: string) =>
    `${text}      match: { macaddress: "52:54:00:00:00:01" }\n      set-name: ${name}\n`;

  it("is refused if it renames a running NIC, with the way to do that", async () => {
    const { code, plan } = await planEdit("netplan", {}, setName("lan0"));
    expect(code).toBe(EXIT.refused);
    expect(plan.objections).toMatchObject([
      { name: "live-rename:h", why: expect.stringContaining("`rename`") },
    ]);
  });

  it("passes if it keeps the name", async () => {
    expect((await planEdit("netplan", {}, setName("e0"))).code).toBe(EXIT.done);
  });
});

describe.each(FORMATS)("Under %s", (format) => {
  it.each([
    [LINK, naming("lan0")],
    [RULE, rule("lan0")],
  ])("%s may rename a NIC only if the network files follow", async (path, text) => {
    const alone = await planEdit(format, { [`after/${path}`]: text });
    expect(alone.code).toBe(EXIT.refused);
    expect(alone.plan.objections).toContainEqual(expect.objectContaining({ name: "lost-nic-name:h:e0" }));
    const { plan } = await planEdit(format, { [`after/${path}`]: text }, followed);
    expect(plan.guarded.batches).toMatchObject([[{ host: "h", renames: [{ from: "e0", to: "lan0" }] }]]);
    expect(plan.phases).toEqual([]);
  });

  it("a rename and another edit get no plan", async () => {
    const both = (text: string): string => followed(text).replace("0.3/24", "0.3/23");
    const { plan } = await planEdit(format, { [`after/${LINK}`]: naming("lan0") }, both);
    expect(plan).toMatchObject({ result: "refused", why: expect.stringContaining("other edits") });
  });

  it("`rename` moves the name in all files, and leaves their activation to the boot", async () => {
    const sysctl = { "before/h/etc/sysctl.d/lan.conf": "net.ipv4.conf.e0.rp_filter = 2\n" };
    const { step } = await planRename(format, "e0: lan0", sysctl);
    expect(step).toMatchObject({ renames: [{ from: "e0", to: "lan0" }], files: { length: 3 } });
    expect(JSON.stringify(step)).toContain("+net.ipv4.conf.lan0.rp_filter");
    expect(JSON.stringify(step)).toContain("+PermanentMACAddress=52:54:00:00:00:01");
    expect(step?.activations.filter(({ activate }) => activate !== "true")).toEqual([]);
  });

  it("`check` finds a name that the next boot takes away", async () => {
    const findIn = async (name: string) => {
      const files = Object.entries(smallSite(format, TEXTS[format], "")).map(([path, text]) => [
        path.replace("before/", ""),
        text,
      ]);
      const found = await writeSite({ ...Object.fromEntries(files), [LINK]: naming(name) }).check();
      return found.filter((each) => each.includes("nic-renamed-at-boot"));
    };
    expect(await findIn("lan0")).toEqual([expect.stringMatching(/^error .* h: .*`e0` to `lan0`/)]);
    expect(await findIn("e0")).toEqual([]);
  });
});

it("`rename` works for a host whose files are not laid out like its /etc", async () => {
  const site = writeSite({
    "change.yaml": "{ version: 1, changes: [{ hosts: h, rename: { e0: lan0 } }] }",
    "pointsman.yaml": `version: 1
name: flat
hosts:
  h: { os: debian, macs: { e0: "52:54:00:00:00:01" }, configuration: [{ ifupdown: flat/h.interfaces }] }
segments: { lan: { ports: [{ host: h, link: e0 }] } }
`,
    "before/flat/h.interfaces": "auto e0\niface e0 inet static\n  address 10.0.0.3/24\n",
  });
  const { code, stdout } = await site.run(`${PLAN} --change change.yaml`);
  expect(code).toBe(EXIT.done);
  expect(JSON.parse(stdout).guarded.batches).toMatchObject([
    [{ renames: [{ from: "e0", to: "lan0" }], files: { length: 2 } }],
  ]);
});

it("A name may not lose the file that gives it", async () => {
  const { plan } = await planEdit("ifupdown", { [`before/${LINK}`]: naming("e0") });
  expect(plan).toMatchObject({ result: "refused", why: expect.stringContaining("no longer names it") });
});

it("A rename by a path that the fleet file lacks is unknown", async () => {
  const { plan } = await planEdit("ifupdown", { [`after/${LINK}`]: naming("lan0", "Path=pci-0000:04:00.0") });
  expect(plan).toMatchObject({ result: "unknown", why: expect.stringContaining("may rename `e0`") });
});

it("An old file for a NIC that the fleet file lacks renames no other", async () => {
  const files = smallSite("ifupdown", TEXTS.ifupdown, `${TEXTS.ifupdown}iface stor0 inet manual\n`);
  const { stdout } = await writeSite({
    ...files,
    ...onBothSides({ [LINK]: naming("stor0", "MACAddress=52:54:00:00:00:09") }),
    "pointsman.yaml": (files["pointsman.yaml"] ?? "").replace(/ {4}macs: .*\n/, ""),
  }).run(`${PLAN} --to after --guarded`);
  expect(JSON.parse(stdout).result).toMatch(/^(?:proved|guarded|nothing-to-do)$/);
});

describe("`rename`", () => {
  it.each([
    ["e*", EXIT.refused],
    ["wg*", EXIT.done],
  ])("beside a rule for `%s` exits %i", async (pattern, code) => {
    const script = { "before/h/etc/firewall.sh": `nft add rule inet f input iifname "${pattern}" accept\n` };
    expect((await planRename("ifupdown", "e0: lan0", script)).code).toBe(code);
  });

  it("leaves the paths of files alone", async () => {
    const lines = "up /usr/local/sbin/e0.sh\nup cat /sys/class/net/e0/mtu\n";
    const { step } = await planRename("ifupdown", "e0: lan0", {
      "before/h/etc/network/interfaces": TEXTS.ifupdown + lines,
    });
    expect(JSON.stringify(step)).toContain("/sys/class/net/lan0/mtu");
    expect(JSON.stringify(step)).not.toContain("lan0.sh");
  });

  it("refuses a NIC that has a file without a name", async () => {
    const file = "[Match]\nMACAddress=52:54:00:00:00:01\n[Link]\nWakeOnLan=magic\n";
    expect((await planRename("ifupdown", "e0: lan0", { [`before/${LINK}`]: file })).text).toContain(
      "only one file",
    );
    expect((await planRename("ifupdown", "e1: lan1", { [`before/${LINK}`]: file })).code).toBe(EXIT.done);
  });

  it("asks for a reboot only if the name changes", async () => {
    expect((await planRename("ifupdown", "e0: e0")).text).not.toContain("--reboot");
    expect((await planRename("ifupdown", "e0: lan0")).text).toContain("--reboot all");
  });

  it("fixes the present name without a reboot", async () => {
    const { step } = await planRename("ifupdown", "e0: e0");
    expect(step).toMatchObject({ files: [{ at: "/etc/systemd/network/00-pointsman-e0.link" }] });
    expect(step).not.toHaveProperty("renames");
  });

  describe("beside an installer's file", () => {
    const PIN = "before/h/usr/local/lib/systemd/network/50-pmx-e0.link";

    it("writes one that udev tries first", async () => {
      const { step } = await planRename("ifupdown", "e0: lan0", { [PIN]: naming("e0") });
      expect(step?.files.map(({ at }) => at)).toContain("/etc/systemd/network/00-pointsman-lan0.link");
      expect(step?.renames).toEqual([{ from: "e0", to: "lan0" }]);
    });

    it("names that file if its other settings would get lost", async () => {
      expect(
        await planRename("ifupdown", "e0: lan0", { [PIN]: `${naming("e0")}MTUBytes=9000\n` }),
      ).toMatchObject({
        code: EXIT.refused,
        text: expect.stringContaining("50-pmx-e0.link"),
      });
    });
  });

  it("edits the file that names the NIC already", async () => {
    const { step } = await planRename("ifupdown", "e0: lan0", { [`before/${LINK}`]: naming("e0") });
    expect(step?.files.map(({ at }) => at).toSorted()).toEqual([
      "/etc/network/interfaces",
      "/etc/systemd/network/10-nic.link",
    ]);
  });

  it.each([
    ["e0: e1", "is in use"],
    ["e0: eth3", "the kernel may give"],
    ["e7: lan0", "no MAC address"],
  ])("refuses `%s`", async (names, words) => {
    expect(await planRename("ifupdown", names)).toMatchObject({
      code: EXIT.refused,
      text: expect.stringContaining(words),
    });
  });
});
