import { describe, expect, it } from "vitest";
import { evaluate, type Files, fromWindows, open, withIfupdown } from "../../../test/rule-files/fleets.js";
import { addNewEntries, moveAddresses, withoutSecrets } from "./edit.js";

const under = (files: Files): Files =>
  Object.fromEntries(Object.entries(files).map(([name, text]) => [`r/etc/firewalld/${name}`, text]));
const fleet = (files: Files): Files => ({ ...withIfupdown([]), ...under(files) });
const zone = (body: string, head = ""): string => `<?xml version="1.0"?>\n<zone${head}>\n${body}\n</zone>\n`;
const inPublic = (body: string): Files => ({ "zones/public.xml": zone(body) });

const [PING, SSH, WEB, ROUTED] = [
  "a 10.0.0.1",
  "a 10.0.0.1 tcp 22",
  "a 10.0.0.1 tcp 80",
  "a 10.9.0.2 tcp 80",
];
const HTTP = '<service name="http"/>';
const FROM = '<source address="10.0.0.2"/>';
const LINKS = '<interface name="eth0"/><interface name="eth1"/>';

/** The first letters of the verdicts of those four flows. */
function verdictsOf(files: Files): string {
  const verdicts = evaluate(files, { [PING]: "", [SSH]: "", [WEB]: "", [ROUTED]: "" });
  return Object.values(verdicts)
    .map((verdict) => (verdict.includes("unknown") ? "?" : verdict[0]))
    .join("");
}

describe("a comment on a direct rule", () => {
  const withRule = (text: string): Files =>
    fleet({
      ...inPublic(HTTP),
      "direct.xml": `<direct><rule ipv="ipv4" table="filter" chain="INPUT" priority="0">${text}</rule></direct>`,
    });

  it.each(['"ask hush"', "'it'\"'\"'s hush'", "&quot;password md5 hush&quot;", "key=", '"-j ACCEPT hush"'])(
    "is dropped, and the rule still applies: %s",
    (comment) => {
      const files = withRule(`-p tcp --dport 80 -m comment --comment ${comment} -j DROP`);
      const rules = [...open(files).network.configurations.values()].flatMap((each) => each.rules ?? []);
      expect(rules.map(({ text }) => text)).toContain("-p tcp --dport 80 -m comment -j DROP");
      expect(verdictsOf(files)).toBe("dlll");
      expect(verdictsOf(withRule(`-p tcp --dport 81 -m comment --comment ${comment} -j DROP`))).toBe("dldl");
    },
  );
});

describe("firewalld's files", () => {
  it.each<[string, Files, string]>([
    ["use the stock zone if they have none", { "firewalld.conf": "" }, "ddll"],
    ["take the first default zone", { "firewalld.conf": "DefaultZone = drop\nDefaultZone=trusted" }, "llll"],
    ["replace a stock zone", inPublic(HTTP), "dldl"],
    ["forward only between the members of a zone", inPublic("<forward/>"), "dlll"],
    ["forward between its interfaces", inPublic(`${LINKS}<forward/>`), "dlld"],
    [
      "prefer a source to an interface",
      { "zones/z.xml": zone('<source address="10.0.0.2"/>', ' target="ACCEPT"'), "zones/a.xml": zone(LINKS) },
      "dddd",
    ],
    ["deny before they allow", inPublic(`${HTTP}<rule>${HTTP}<drop/></rule>`), "dlll"],
    ["obey priorities", inPublic(`<rule priority="1">${HTTP}<drop/></rule>${HTTP}`), "dldl"],
    ["know the service for VRRP", inPublic('<service name="vrrp"/>'), "dlll"],
    ["ignore a description", inPublic(`<description>Ticket key: NET-142</description>${HTTP}`), "dldl"],
    ["block pings", inPublic('<icmp-block name="echo-request"/>'), "llll"],
    [
      "leave only closed ports in doubt for an unknown service",
      inPublic(`<service name="x"/>${HTTP}`),
      "d?dl",
    ],
  ])("%s", (_, files, verdicts) => {
    expect(verdictsOf(fleet(files))).toBe(verdicts);
  });

  it.each([
    ["keeps", "own", "llll"],
    ["loses", "home", "???l"],
  ])("have a certain policy only for a zone that has its interface: it %s it", (_, place, verdicts) => {
    const files = fleet({
      "zones/own.xml": zone(`<interface name="d0"/>${FROM}${HTTP}<service name="ssh"/>`),
      "policies/p.xml": '<policy target="DROP"><ingress-zone name="own"/><egress-zone name="HOST"/></policy>',
    });
    const withProfile = {
      ...files,
      "pointsman.yaml": `${files["pointsman.yaml"]}`.replace(
        "network/interfaces }]",
        "network/interfaces }, { networkmanager: r/d0.nmconnection }]",
      ),
      "r/d0.nmconnection": `[connection]\nid=d0\ntype=dummy\ninterface-name=d0\nzone=${place}\n[ipv4]\nmethod=disabled\n`,
    };
    expect(verdictsOf(withProfile)).toBe(verdicts);
  });

  it("mean the same with CRLF and a byte-order mark", () => {
    const files = fleet({
      ...inPublic(`<!-- <forward/> -->\n${HTTP}`),
      "firewalld.conf": "# a\nDefaultZone=public\n",
    });
    expect(
      verdictsOf(fromWindows(files, ...Object.keys(files).filter((path) => path.includes("firewalld")))),
    ).toBe("dldl");
  });

  it.each<[string, Files, string]>([
    ["a tag that an older copy lost to its mask", inPublic("<short>key: secret-not-copied"), "public.xml:4"],
    ["a mark", inPublic('<rule>\n<mark set="1"/></rule>'), "public.xml:4"],
    ["a mistyped source", inPublic('<source address="10.0.0.300"/>'), "public.xml:3"],
    ["a member of two zones", { ...inPublic(LINKS), "zones/a.xml": zone(LINKS) }, "public.xml:3"],
    ["an address without a family", inPublic(`<rule>${FROM}${HTTP}<accept/></rule>`), "public.xml:3"],
    ["two sources in a rule", inPublic(`<rule family="ipv4">${FROM}${FROM}<accept/></rule>`), "public.xml:3"],
    ["a rule for everything", inPublic("<rule><accept/></rule>"), "public.xml:3"],
    ["an inverted source of a zone", inPublic('<source address="10.0.0.3" invert="yes"/>'), "public.xml:3"],
    ["the iptables backend", { "firewalld.conf": "\nFirewallBackend=iptables" }, "firewalld.conf:2"],
    ["a default zone without a file", { "firewalld.conf": "DefaultZone=mine" }, "firewalld.conf:1"],
  ])("are unknown at the place of %s", (_, files, place) => {
    const issues = open(fleet(files)).network.issues.filter(({ concerns }) => concerns === "packet-filter");
    expect(`${issues[0]?.source?.file}:${issues[0]?.source?.line}`).toContain(place);
    expect(verdictsOf(fleet(files))).toBe("????");
  });

  it.each<[string, Files, string]>([
    ["an empty zone file", { "zones/public.xml": "" }, "found the end of the input"],
    ["an unclosed element", inPublic('<port port="1" protocol="tcp">'), "well-formed XML"],
    ["CR alone", { "zones/public.xml": zone(HTTP).replaceAll("\n", "\r") }, "carriage return"],
  ])("are an error with %s", (_, files, message) => {
    expect(() => open(fleet(files))).toThrow(message);
  });
});

describe("Edits of a zone", () => {
  const source = (address: string): string => `<source address="${address}"/>`;
  const move = (isKept: boolean) => (word: string) =>
    word === "10.0.0.1" ? { successors: ["10.1.0.1"], isKept } : { successors: [], isKept: true };
  const OLD = zone(`  <!-- nodes -->\r\n  ${source("10.0.0.1")}\r\n  ${source("10.0.0.11")}`);
  const BOTH = OLD.replace(source("10.0.0.1"), `$&\r\n  ${source("10.1.0.1")}`);

  it("add a source once, and then remove the old one, in the layout of the file", () => {
    expect(moveAddresses(OLD, move(true))).toBe(BOTH);
    expect(moveAddresses(BOTH, move(true))).toBe(BOTH);
    expect(moveAddresses(BOTH, move(false))).toBe(OLD.replace('10.0.0.1"', '10.1.0.1"'));
  });

  it("lose their remarks before they go into a plan, if one has a secret", () => {
    const rest = source("10.0.0.1");
    const text = zone(`<!-- psk=hush --><description>password md5 hush</description>${rest}`);
    expect(withoutSecrets("zones/a.xml", text)).toBe(zone(rest));
    expect(withoutSecrets("zones/a.xml", OLD)).toBe(OLD);
  });

  it("stay out of a plan if a rule may have a secret, and are never written with a mask", () => {
    const rule =
      '<rule ipv="ipv4" table="filter" chain="INPUT" priority="0">-m string --string "password=admin" -j DROP</rule>';
    expect(withoutSecrets("direct.xml", `<direct>${rule}</direct>`)).toBeNull();
  });

  it("do not repeat a rule for all but one address", () => {
    const text = zone('<rule family="ipv4"><source address="10.0.0.1" invert="True"/><drop/></rule>');
    expect(moveAddresses(text, move(true))).toBe(text);
    expect(addNewEntries(text, text.replace("10.0.", "10.1."))).toBe(text);
  });

  it("take only the additions from a later text, in their places", () => {
    expect(addNewEntries(OLD, moveAddresses(OLD, move(false)))).toBe(BOTH);
    expect(addNewEntries(zone(HTTP), zone(`${source("10.1.0.1")}\n<masquerade/>`))).toBe(
      zone(`${HTTP}\n${source("10.1.0.1")}`),
    );
  });
});
