import { readFileSync } from "node:fs";
import { join } from "node:path";
import { describe, expect, it } from "vitest";
import { PROFILE_FILE, WIFI_PROFILE, WIRED_PROFILE } from "../../../test/builders/netplan-profiles.js";
import { type Files, planFiles } from "../../../test/builders/plan-files.js";
import { runHere } from "../../../test/cli/in-process.js";
import { folderOf } from "../../../test/rule-files/fleets.js";

const PROFILE = `a/${PROFILE_FILE}`;

function fleetOn(link: string): string {
  return `version: 1
name: site
hosts:
  a: { role: other, configuration: [{ netplan: a }] }
  gw: { role: router, device: { links: { lan: [10.0.0.1/24] } } }
segments:
  lan: { ports: [{ host: a, link: ${link} }, { host: gw, link: lan }] }
  spare: { ports: [{ host: a, link: eth1 }] }
`;
}

describe.each([
  ["eth0", WIRED_PROFILE],
  ["wlan0", WIFI_PROFILE],
])("With a profile that NetworkManager has saved for %s,", (link, text) => {
  const run = async (command: string, change: string, profile = text) => {
    const folder = folderOf({
      "pointsman.yaml": fleetOn(link),
      "change.yaml": `version: 1\nchanges:\n  - { hosts: a, ${change} }\n`,
      [`now/${PROFILE}`]: profile,
    });
    const line = `${command} --fleet pointsman.yaml --from now --change change.yaml`;
    return { folder, ...(await runHere(folder, line.split(" "))) };
  };
  const edited = async (change: string, profile = text): Promise<string> =>
    readFileSync(join((await run("edit -o new", change, profile)).folder, "new", PROFILE), "utf8");
  const unmodelled = (before: Files, after: Files): readonly (string | undefined)[] => {
    const side = (name: string, files: Files) =>
      Object.entries(files).map(([path, content]) => [`${name}/${path}`, content]);
    const files = Object.fromEntries([...side("before", before), ...side("after", after)]);
    const { unmodelledLines } = planFiles({ "pointsman.yaml": fleetOn(link), ...files });
    return unmodelledLines.map(({ key }) => key.split(".").at(-1));
  };

  it.each([
    "renumber: { from: 10.0.0.5, to: 10.0.0.6 }",
    "prefix: 23",
    "link: eth1, network: 10.6.0.0/24",
    "link: eth1, vlan: 5, network: 10.5.0.0/24",
  ])("`%s` is proved", async (change) => {
    const { stdout } = await run("plan --json", change);
    expect(JSON.parse(stdout)).toMatchObject({ result: "proved" });
  });

  it("both copies of the address change", async () => {
    expect(await edited("prefix: 23")).toBe(text.replaceAll("/24", "/23"));
  });

  it("the next address takes over the gateway of one that is removed", async () => {
    const two = text.replace('- "10.0.0.5/24"', '$&\n      - "10.0.0.6/24"');
    expect(await edited("addresses: { remove: [10.0.0.5] }", two)).toBe(text.replaceAll(".5/", ".6/"));
  });

  it("nothing that is passed through hides a new lease or search domain", async () => {
    expect(await edited("dhcp: true")).not.toMatch(/10\.0\.0|manual/);
    expect(await edited("dns: { servers: [10.0.0.1], search: [lan] }")).not.toContain("dns-search");
  });

  it("a change of only the hidden copy is not modelled", () => {
    const after = text.replace("10.0.0.5/24", "10.0.0.6/24");
    expect(unmodelled({ [PROFILE]: text }, { [PROFILE]: after })).toEqual(["addresses"]);
  });

  it("another profile may not take a NIC from networkd", () => {
    const other = WIRED_PROFILE.replaceAll("5d0c", "6d0c")
      .replace("eth0", "eth1")
      .replaceAll("10.0.", "10.6.");
    const before = {
      [PROFILE]: text,
      "a/50.yaml": "network: {ethernets: {eth1: {addresses: [10.6.0.5/24]}}}",
    };
    const after = { [PROFILE]: text, [PROFILE.replace("5d0c", "6d0c")]: other };
    expect(unmodelled(before, after)).toContain("renderer");
  });
});
