import { mkdtempSync, readFileSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, it, onTestFinished } from "vitest";
import { hostId } from "#model/index.js";
import type { SystemdHost } from "./specification.js";
import { makeKeys } from "./ssh-files.js";

describe("The keys of a lab's hosts", () => {
  it("are known by name and at each address", async () => {
    const folder = mkdtempSync(join(tmpdir(), "lab-keys-"));
    onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
    const common = { kind: "systemd", links: [], root: "", files: [], init: null, sshNames: [] } as const;
    const hosts: readonly SystemdHost[] = [
      { ...common, id: hostId("gw"), address: "10.0.0.1", keyAddresses: ["10.0.0.1", "10.1.0.1"] },
      { ...common, id: hostId("a"), address: "10.0.0.2" },
      { ...common, id: hostId("b"), address: null },
    ];
    await makeKeys({ name: "home", hosts, segments: [], operator: null }, folder);
    const names = readFileSync(join(folder, "known_hosts"), "utf8").match(/^\S+/gm);
    expect(names).toEqual(["gw,10.0.0.1,10.1.0.1", "a,10.0.0.2", "b"]);
  });
});
