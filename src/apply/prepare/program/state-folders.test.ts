import { describe, expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { buildProgram } from "../../../../test/rollout/fake-fleet.js";
import { stateFoldersOf, withStateFolders } from "./state-folders.js";

const PROGRAM = { text: "", sha256: "" };

describe("The state of the host program", () => {
  it("is kept in /etc on OpenWrt, where /var is in memory", () => {
    const hosts = [
      { name: "n1", os: "nixos" },
      { name: "r1", os: "openwrt" },
    ];
    expect([...stateFoldersOf(hosts)]).toEqual([["r1", "/etc/pointsman"]]);
  });

  it("is recorded in the run only for hosts that do not use the default directory", () => {
    const program = buildProgram();
    const folderOf = (host: string): string => (host === "h2" ? "/etc/pointsman" : "/var/lib/pointsman");
    expect(withStateFolders(program, { ...PROGRAM, folderOf })).toEqual({
      ...program,
      stateFolders: [{ host: hostId("h2"), folder: "/etc/pointsman" }],
    });
    expect(withStateFolders(program, PROGRAM)).toEqual(program);
    expect(withStateFolders(program, { ...PROGRAM, folderOf: () => "/var/lib/pointsman" })).toEqual(program);
  });
});
