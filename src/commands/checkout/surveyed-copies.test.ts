import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { parseSurvey } from "#hosts/discover/index.js";
import { hostId, need, sha256Of } from "#model/index.js";
import { loadFleet, SHARED_FINDINGS } from "#workspace/index.js";
import { writeFiles } from "../../../test/cli/snapshot-files.js";
import { renderFindings } from "../init/findings.js";
import { findUnlisted, keepCopied, type SurveyedCopies } from "./surveyed-copies.js";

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
