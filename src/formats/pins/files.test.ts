import { describe, expect, it } from "vitest";
import { FILE_SOURCES, mayHold, sourceOfPath } from "./files.js";

describe("the source of a file", () => {
  it("is found at each of its paths on a host, in any directory", () => {
    const paths = FILE_SOURCES.flatMap((each) => each.paths.split(" "))
      .filter((glob) => !glob.includes("["))
      .map((glob) => `hosts/n1${glob.replaceAll("*", "x")}`);
    expect(paths.filter((path) => sourceOfPath(path) === undefined)).toEqual([]);
    expect(sourceOfPath("n1/etc/shorewall/rules")?.kind).toBe("firewall");
    expect(sourceOfPath("n1/etc/shorewall/old/rules")).toBeUndefined();
  });

  it("rules out other kinds of settings only if the name is known", () => {
    expect(mayHold("n1/etc/firewalld/ipsets/blocked.xml", ["storage"])).toBe(false);
    expect(mayHold("n1/etc/firewalld/ipsets/blocked.xml", ["firewall"])).toBe(true);
    expect(mayHold("n1/etc/nginx/nginx.conf", ["socket"])).toBe(true);
    expect(mayHold("apps/volume.yaml", ["storage"])).toBe(true);
  });
});
