import { describe, expect, it } from "vitest";
import { jumpDestination, knownAs, parseSettings } from "./settings.js";

describe("parseSettings", () => {
  it("reads the connection settings from the output of ssh -G", () => {
    const text =
      "host a\nuser ops\nhostname a.lan\nport 2222\nhostkeyalias A\nproxyjump root@b:23,[c]\nidentityfile ~/x\n";
    expect(parseSettings(text)).toEqual({
      hostname: "a.lan",
      user: "ops",
      port: 2222,
      hostKeyAlias: "A",
      jumps: ["root@b:23", "[c]"],
      proxyCommand: null,
      login: ['identityfile="~/x"'],
      knows: [],
    });
  });

  it("reads the login and known-host key settings, with the host name substituted", () => {
    const text =
      "hostname a.lan\nidentityfile ~/my keys/%h/%r\nidentitiesonly yes\nuserknownhostsfile ~/a ~/b\nidentityagent none\nciphers x\nmacs y\npreferredauthentications publickey\nknownhostscommand /bin/keys %h %H\nbindaddress 192.0.2.1\ncompression no\n";
    expect(parseSettings(text)?.login).toEqual([
      'identityfile="~/my keys/a.lan/%r"',
      "identitiesonly=yes",
      "userknownhostsfile=~/a ~/b",
      'identityagent="none"',
      "ciphers=x",
      "macs=y",
      "preferredauthentications=publickey",
      "knownhostscommand=/bin/keys a.lan %H",
      "bindaddress=192.0.2.1",
    ]);
  });

  it("treats a missing value or none as unset", () => {
    expect(parseSettings("hostname a\nproxycommand none\nproxyjump none\n")).toEqual({
      hostname: "a",
      user: "",
      port: 22,
      hostKeyAlias: null,
      jumps: [],
      proxyCommand: null,
      login: [],
      knows: [],
    });
    expect(parseSettings("hostname a\nproxycommand nc %h %p\n")?.proxyCommand).toBe("nc %h %p");
    expect(parseSettings("")).toBe(null);
  });
});

describe("jumpDestination", () => {
  it.each([
    ["b", "b"],
    ["root@b", "root@b"],
    ["root@b:23", "ssh://root@b:23"],
    ["[c]", "c"],
    ["ops@[fe80::1]", "ops@fe80::1"],
    ["[fe80::1]:23", "ssh://[fe80::1]:23"],
    ["ssh://x@y:1", "ssh://x@y:1"],
  ])("converts %s to %s", (jump, destination) => {
    expect(jumpDestination(jump)).toBe(destination);
  });
});

describe("knownAs", () => {
  const settings = {
    hostname: "A.lan",
    user: "",
    port: 22,
    hostKeyAlias: null,
    jumps: [],
    proxyCommand: null,
    login: [],
    knows: [],
  };

  it("is the name, the name with a non-default port, or the user's alias", () => {
    expect(knownAs(settings)).toBe("a.lan");
    expect(knownAs({ ...settings, port: 2222 })).toBe("[a.lan]:2222");
    expect(knownAs({ ...settings, port: 2222, hostKeyAlias: "x" })).toBe("x");
  });
});
