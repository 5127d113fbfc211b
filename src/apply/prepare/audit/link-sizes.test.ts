import { expect, it } from "vitest";
import { hostId } from "#model/index.js";
import { LinkSizes } from "./link-sizes.js";
import { parseReading } from "./parse-reading.js";

const HOST = hostId("n1");

/** What `takeNarrowed` returns after each of these readings. */
function follow(...readings: readonly Readonly<Record<string, number>>[]): readonly string[] {
  const sizes = new LinkSizes();
  return readings.map((links) => {
    const lines = Object.entries(links).map(
      ([name, mtu], index) =>
        `${index + 2}: ${name}: <BROADCAST,UP,LOWER_UP> mtu ${mtu} qdisc noqueue state UP`,
    );
    const answer = `\u0001link\n${lines.join("\n")}\n\u0001end\n`;
    sizes.note(HOST, parseReading(answer, { addresses: new Set(), networks: [] }) ?? expect.unreachable());
    return sizes.takeNarrowed().join();
  });
}

it("A host is narrowed once for each time that an MTU falls, also back to what it was", () => {
  expect(follow({ eth0: 1500 }, { eth0: 1400 }, { eth0: 1400 })).toEqual(["", "n1", ""]);
  expect(follow({ eth0: 1500 }, { eth0: 9000 }, { eth0: 1500 })).toEqual(["", "", "n1"]);
});

it("A new link and the links of pods narrow no host", () => {
  expect(follow({ eth0: 1500 }, { eth0: 1500, vlan5: 1400 })).toEqual(["", ""]);
  expect(follow({ cali0123456789a: 1450 }, { cali0123456789a: 1350 })).toEqual(["", ""]);
});
