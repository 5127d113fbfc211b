import { describe, expect, it } from "vitest";
import { ip } from "../../../test/builders/fleet-builder.js";
import { chooseNames } from "./choose-name.js";
import { destinationLike, parseDestination } from "./destination.js";
import { readKnownFleet } from "./fleet-file/known-fleet.js";

describe("A host as the operator names it", () => {
  it.each([
    ["node-1", "node-1"],
    ["root@Node-1.lan", "root@Node-1.lan"],
    ["root@node-1:2222", "ssh://root@node-1:2222"],
    ["ssh://root@node-1:2222/", "ssh://root@node-1:2222"],
    ["fd00::1", "fd00::1"],
    ["root@fe80::1%eth0", "root@fe80::1%eth0"],
    ["[fd00::1]:2222", "ssh://[fd00::1]:2222"],
  ])("%s becomes an ssh destination", (text, ssh) => {
    expect(parseDestination(text)?.ssh).toBe(ssh);
  });

  it.each(["", "a b", "node-1:", "root@", "a/b"])("%j is invalid", (text) => {
    expect(parseDestination(text)).toBeNull();
  });

  it("passes its user and port on to other hosts", () => {
    expect(destinationLike({ user: "ops", port: "2222" }, "10.0.0.2").ssh).toBe("ssh://ops@10.0.0.2:2222");
    expect(destinationLike({ user: "", port: "" }, "node-2").ssh).toBe("node-2");
  });
});

describe("The names of a fleet", () => {
  const one = (names: readonly string[], isDevice = false): Parameters<typeof chooseNames>[0][number] => ({
    names,
    macs: [],
    ip: ip("10.0.0.5"),
    isDevice,
  });

  it("are short, unique, and not addresses", () => {
    const all = [
      one(["10.0.0.5", "node-1.lan"]),
      one(["node-1", "localhost"]),
      one(["any"]),
      one([""], true),
      one([], true),
    ];
    expect(chooseNames(all, readKnownFleet({})).ids).toEqual([
      "node-1",
      "node-1-2",
      "host-10-0-0-5",
      "device-10-0-0-5",
      "device-10-0-0-5-3",
    ]);
  });

  it("are those that the operator has given to the same NICs", () => {
    const known = readKnownFleet({ hosts: { rack: { macs: { eth0: "02:00:00:00:00:01" } } } });
    const mac = known.hosts[0]?.macs ?? [];
    expect(chooseNames([one(["rack"]), { ...one(["node-1"]), macs: mac }], known).ids).toEqual([
      "rack-2",
      "rack",
    ]);
  });
});
