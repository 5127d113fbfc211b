import { existsSync, mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { SECRET_MARK } from "#formats/secrets/index.js";
import { parseSurvey } from "#hosts/discover/index.js";
import { hostId, need, sha256Of } from "#model/index.js";
import { loadFleet } from "#workspace/index.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { findKnownFindings, renderFindings, SHARED_FINDINGS } from "../init/findings.js";
import {
  findConflicts,
  findUnlisted,
  keepCopied,
  refreshCopies,
  type SurveyedCopies,
} from "./refresh-copies.js";

const AT = "/etc/netplan/50-lan.yaml";
const PATH = `hosts/n1${AT}`;

type Text = string | null;

/** `init` has copied `copied`. Now the checkout has `own`, and the host `held`. */
function arrange(copied: Text, own: Text, held: Text, more = ""): SurveyedCopies {
  const folder = mkdtempSync(join(tmpdir(), "refresh-"));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const known = { "hosts/n1/etc/hosts": sha256Of(""), ...(copied !== null && { [PATH]: sha256Of(copied) }) };
  writeFiles(folder, {
    [SHARED_FINDINGS]: renderFindings({ fleet: { tree: {}, comments: [] }, digests: known, states: {} }),
    ...(own !== null && { [PATH]: own }),
  });
  const said = parseSurvey(`${more}end\n`);
  if (said === null) throw new Error("no survey");
  const files = new Map([["/etc/hosts", ""], ...(held === null ? [] : [[AT, held] as const])]);
  return { folder, known, surveys: new Map([[hostId("n1"), { ...said, files }]]) };
}

async function textAfterRefresh(copies: SurveyedCopies): Promise<Text> {
  await refreshCopies(copies);
  const file = join(copies.folder, PATH);
  return existsSync(file) ? readFileSync(file, "utf8") : null;
}

describe("A copy of a host's file", () => {
  it.each([
    ["follows an edit on the host", ["a", "a", "b", "b"]],
    ["is added with a new file of the host", [null, null, "b", "b"]],
    ["comes back if it was deleted", ["a", null, "a", "a"]],
    ["goes with the host's file", ["a", "a", null, null]],
    ["keeps an edit that the host does not have", ["a", "mine", "a", "mine"]],
    ["keeps an edit that the host has too", ["a", "b", "b", "b"]],
  ] as const)("%s", async (_, [copied, own, held, wanted]) => {
    const copies = arrange(copied, own, held);
    expect(findConflicts(copies)).toEqual([]);
    expect(await textAfterRefresh(copies)).toBe(wanted);
    expect(findKnownFindings(copies.folder)?.digests[PATH]).toBe(held === null ? undefined : sha256Of(held));
  });

  it.each([
    ["edited on both sides", "a", "mine", "b"],
    ["created on both sides", null, "mine", "b"],
    ["edited here and deleted there", "a", "mine", null],
  ])("is a conflict if it was %s", (_, copied, own, held) => {
    expect(findConflicts(arrange(copied, own, held))).toEqual([PATH]);
  });

  it("stays if this login may not read the host's file", async () => {
    expect(await textAfterRefresh(arrange("a", "a", null, "unreadable /etc/netplan\n"))).toBe("a");
  });

  it("keeps a secret that the operator has filled in", async () => {
    const text = (secret: string, mtu: number): string => `password: ${secret}\nmtu: ${mtu}\n`;
    const copies = arrange(text(SECRET_MARK, 1500), text("hunter22", 1500), text(SECRET_MARK, 9000));
    expect(findConflicts(copies)).toEqual([]);
    expect(await textAfterRefresh(copies)).toBe(text("hunter22", 9000));
  });
});

it("A host's new config file needs `init` only if the fleet file does not lead to it", () => {
  const copies = arrange(null, null, "network: {}\n");
  expect(findUnlisted(copies, ["hosts/n1/etc/network/interfaces"])).toEqual(["hosts/n1/etc/netplan"]);
  expect(findUnlisted(copies, ["hosts/n1/etc/netplan"])).toEqual([]);
});

it.each([
  ["is left alone if the host is deployed from the operator's flake", "flake.nix", []],
  [
    "needs `init` if the host's own modules are listed",
    "hosts/n1/etc/nixos/a.nix",
    ["hosts/n1/etc/nixos/flake.nix"],
  ],
])("A flake in /etc/nixos %s", (_, entry, unlisted) => {
  const { folder, known } = arrange(null, null, null);
  const hosts = `{ n1: { os: nixos, configuration: [{ nixos: ${entry} }] } }`;
  writeFiles(folder, { "pointsman.yaml": `version: 1\nname: s\nhosts: ${hosts}\n` });
  const survey = parseSurvey("os nixos\nfile /etc/nixos/flake.nix\n { }\n\nend\n");
  if (survey === null) throw new Error("no survey");
  const { fleet } = need(loadFleet(join(folder, "pointsman.yaml")));
  const surveys = keepCopied(new Map([[hostId("n1"), survey]]), fleet);
  expect(findUnlisted({ folder, known, surveys }, [entry])).toEqual(unlisted);
});
