import { describe, expect, it } from "vitest";
import { openFleetFile, readKnownFleet } from "#hosts/discover/index.js";
import { ipv4, mac } from "#model/ip/index.js";
import { withFiles } from "../../../test/builders/plan-files.js";
import { buildIsExported } from "./exported-routers.js";
import { FILE_FINDINGS, renderFindings } from "./findings.js";

describe("A router whose export the fleet file refers to", () => {
  it("is not logged in to, and is recognised among the neighbours by its addresses", () => {
    const file = openFleetFile(
      'hosts:\n  gw: { macs: { ether2: "02:00:00:00:00:01" }, configuration: [{ routeros: gw.rsc }] }\n',
    );
    if (!file.ok) throw new Error(file.error);
    const { known } = file.value;
    const files = { "gw.rsc": "/ip address add address=10.0.0.1/24 interface=ether2\n" };
    const isExported = withFiles(files, (folder) => buildIsExported(folder, known));
    const ask = (card: number, last: number): boolean =>
      isExported({
        mac: mac([2, 0, 0, 0, 0, card]),
        addresses: [{ ip: ipv4(0x0a000000 + last), length: 24 }],
      });
    expect([known.hosts[0]?.isDevice, ask(1, 9), ask(9, 1), ask(9, 9)]).toEqual([true, true, true, false]);
  });
});

describe("A device that is listed only by its address", () => {
  it.each([
    ["is left alone if the operator wrote it", {}, true],
    ["is measured if a search of the files guessed it", { gw: {} }, false],
  ])("%s", (_, hosts, expected) => {
    const known = readKnownFleet({ hosts: { gw: { device: { links: { eth0: ["10.0.0.1/24"] } } } } });
    const findings = renderFindings({ fleet: { tree: { hosts }, comments: [] }, digests: {}, states: {} });
    const isListed = withFiles({ [FILE_FINDINGS]: findings }, (folder) => buildIsExported(folder, known));
    const addresses = [{ ip: ipv4(0x0a000001), length: 24 }];
    expect(isListed({ mac: mac([2, 0, 0, 0, 0, 1]), addresses })).toBe(expected);
  });
});
