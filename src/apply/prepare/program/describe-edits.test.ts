import { expect, it } from "vitest";
import { hostId, sha256Of } from "#model/index.js";
import { open } from "../../../../test/rule-files/fleets.js";
import { describeEdits } from "./describe-edits.js";

const FLEET = `version: 1
name: site
hosts:
  h1: { os: debian, configuration: [{ networkd: h1 }] }
  h2: { os: debian, configuration: [{ networkd: h2 }] }
segments:
  lan: { ports: [{ host: h1, link: eth0 }, { host: h2, link: eth0 }] }
`;

const unit = (address: string, more = ""): string =>
  `[Match]\nName=eth0\n[Network]\nAddress=${address}\n${more}\n`;
const OLD = [unit("10.0.0.1/24", "# In the cellar"), unit("10.0.0.2/24")] as const;
const adding = (first: string, second = first): readonly [string, string] => [
  OLD[0] + first,
  OLD[1] + second,
];
const route = (via: string): string => `[Route]\nDestination=10.8.0.0/24\nGateway=${via}\n`;
const stateOf = ([first, second]: readonly [string, string]) =>
  open({ "pointsman.yaml": FLEET, "h1/lan.network": first, "h2/lan.network": second }).network.snapshot;

it.each<readonly [string, readonly [string, string], boolean]>([
  ["the same route", adding(route("10.0.0.9")), true],
  ["their own new addresses", adding("Address=10.1.0.1/24", "Address=10.1.0.2/24"), true],
  ["their own names and MAC addresses", adding("# h1 52:54:00:00:00:01", "# h2 52:54:00:00:00:02"), true],
  ["different gateways", adding(route("10.0.0.9"), route("10.0.0.8")), false],
  ["different DNS servers", adding("DNS=10.0.0.53", "DNS=10.0.0.54"), false],
  [
    "a route, and one a prefix too",
    [OLD[0] + route("10.0.0.9"), unit("10.0.0.2/20", route("10.0.0.9"))],
    false,
  ],
])("Whether two hosts that get %s have the same change", (_, texts, isSame) => {
  const states = [stateOf(OLD), stateOf(texts)] as const;
  const oldTexts = new Map(OLD.map((text) => [sha256Of(text), text]));
  const [first, second] = ([0, 1] as const).map((at) => {
    const host = hostId(`h${at + 1}`);
    const file = {
      kind: "file",
      path: "/etc/lan.network",
      before: sha256Of(OLD[at]),
      text: texts[at],
    } as const;
    return describeEdits(
      { states },
      host,
      [{ host, forward: [], revert: [], persist: [file] }],
      oldTexts,
    ).join();
  });
  expect(first === second).toBe(isSame);
});
