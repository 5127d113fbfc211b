import { describe, expect, it } from "vitest";
import { parseXml } from "./xml.js";

const parse = (text: string) => parseXml({ file: "a.xml", text });

describe("XML", () => {
  it("has entities, CDATA and the offsets of its elements, also behind a surrogate pair", () => {
    const text = '<!DOCTYPE a>\r\n<a><!-- 🔥 -->\r\n<b c="&lt;">&quot;<![CDATA[d]]></b></a>';
    const b = {
      attributes: new Map([["c", "<"]]),
      text: '"d',
      source: { line: 3 },
      start: text.indexOf("<b"),
    };
    expect(parse(text)).toMatchObject({ value: { end: text.length, children: [b] } });
  });

  it.each([
    ["a repeated attribute", '<a>\n<b c="1" c="2"/></a>', "unread", 2],
    ["a wrong tag behind surrogate pairs", "<a>🔥🔥🔥\n</b>", "unread", 2],
    ["default attributes", '\n<!DOCTYPE a [<!ATTLIST a target CDATA "DROP">]><a/>', "unread", 2],
    ["no end", "<a>\n<b/>\n", "cut-off", 3],
    ["101 levels", "<a>".repeat(101) + "</a>".repeat(101), "unread", 1],
    ["more levels than the stack", "<a>".repeat(200_000), "unread", 1],
    ["a million carriage returns", `<a>${"\r\n".repeat(1e6)}<b/>`, "cut-off", 1e6 + 1],
  ])("with %s is an issue at its line", (_, text, code, line) => {
    expect(parse(text)).toMatchObject({ error: { code: `netfilter/${code}`, source: { line } } });
  });
});
