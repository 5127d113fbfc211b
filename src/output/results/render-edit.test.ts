import { describe, expect, it } from "vitest";
import { hostId, linkName } from "#model/index.js";
import { ipv4, parseIPv4 } from "#model/ip/index.js";
import { type EditView, renderEditJson, renderEditText } from "./render-edit.js";

const eth0 = linkName("eth0");
const ip = parseIPv4("10.0.0.2") ?? ipv4(0);
const view: EditView = {
  from: "now",
  change: "change.yaml",
  hosts: [
    {
      host: hostId("a"),
      edits: [
        { kind: "address-length", link: eth0, ip, from: 16, to: 24 },
        { kind: "gateway", gateway: null, link: eth0, isOnlink: false },
      ],
    },
    { host: hostId("b"), edits: [{ kind: "mtu", link: eth0, mtu: 9000 }] },
  ],
  files: [{ path: "a.conf", before: "address 10.0.0.2/16\n", after: "address 10.0.0.2/24\n" }],
  refusals: [
    {
      host: hostId("b"),
      message: "Expected one thing, found another.",
      hint: "Write it yourself.",
      source: { file: "now/b", line: 3, column: 4 },
    },
  ],
  notes: ["Correct the DNS."],
};

describe("renderEditText", () => {
  it("shows each host's edits, the diff, the refusals and the remaining work", () => {
    expect(
      renderEditText(view),
    ).toBe(`Refused: the config files of 1 host cannot be edited automatically. The diff below covers the other
  hosts.

Cannot edit b: Expected one thing, found another.
  Where: now/b:3:4
  Fix:   Write it yourself.

a
  10.0.0.2/16 on eth0 -> /24
  no default gateway on eth0
b (refused)
  MTU 9000 on eth0

--- a/a.conf
+++ b/a.conf
@@ -1 +1 @@
-address 10.0.0.2/16
+address 10.0.0.2/24

Notes:
  - Correct the DNS.
`);
  });

  it("says that the edits are checked if none was refused, and that there is nothing to do if there are none", () => {
    expect(renderEditText({ ...view, refusals: [], notes: [] })).toContain(
      "Checked: the edits to 1 file on 2 hosts",
    );
    expect(renderEditText({ ...view, refusals: [], unchecked: [hostId("c")] })).toContain(
      "change.yaml, but may also change c.",
    );
    expect(renderEditText({ ...view, hosts: [], files: [], refusals: [] })).toBe(
      "Nothing to do: the config files already match change.yaml.\n\nNotes:\n  - Correct the DNS.\n",
    );
  });
});

describe("renderEditText with only a refusal", () => {
  it("does not say that there is nothing to do", () => {
    expect(renderEditText({ ...view, hosts: [], files: [], notes: [] })).toMatch(/^Refused/);
  });
});

describe("renderEditJson", () => {
  it("returns the same content as one document", () => {
    expect(JSON.parse(renderEditJson(view))).toMatchObject({
      schemaVersion: 1,
      result: "refused",
      hosts: [
        { host: "a", edits: ["10.0.0.2/16 on eth0 -> /24", "no default gateway on eth0"] },
        { host: "b" },
      ],
      files: [{ path: "a.conf", diff: expect.stringContaining("+address 10.0.0.2/24\n") }],
      refusals: [{ host: hostId("b"), source: { line: 3 } }],
      notes: ["Correct the DNS."],
    });
  });

  it("gives a reason only for a refusal", () => {
    const whyOf = (refusals: EditView["refusals"]): unknown =>
      JSON.parse(renderEditJson({ ...view, refusals })).why;
    const one = { host: hostId("b"), message: "It is a script.", hint: "Edit it.", source: null };
    expect(whyOf([])).toBeUndefined();
    expect(whyOf([one])).toBe("The edit is refused for `b`: It is a script.");
    expect(whyOf([one, one])).toBe("The edit is refused for `b`: It is a script. See `refusals` for 1 more.");
  });
});
