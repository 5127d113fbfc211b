import { expect, it } from "vitest";
import { renderSnapshot } from "#formats/iproute2/index.js";
import { type Host, linkName, operation } from "#model/index.js";
import { buildHost } from "../../test/builders/fleet-builder.js";
import { withFiles } from "../../test/builders/plan-files.js";
import { loadSnapshot } from "./load-snapshot.js";

const NAMES = { major: 6, links: [["iot_things", "iot things"]], tables: [["7", "vpn"]] } as const;
const bare = buildHost("gw", { links: { e0: { addresses: ["10.0.0.1/24"] } } });
const marks = ["export", "version 6", "link iot_things iot%20things", "table 7 vpn"].map((words, place) =>
  operation.link({ name: linkName(`~${place}`), type: { kind: "other", name: `RouterOS ${words}` } }),
);

it.each<[string, Host]>([
  ["a file of their own", { ...bare, routeros: NAMES }],
  ["links, as older files have them", { ...bare, links: [...bare.links, ...marks] }],
])("reads the names of a RouterOS from %s", (_, host) => {
  const files = renderSnapshot({ hosts: new Map([[host.id, host]]), segments: [] });
  const read = withFiles(Object.fromEntries(files), (folder) => loadSnapshot(folder));
  expect(read.ok && read.value.snapshot.hosts.get(host.id)?.routeros).toEqual(NAMES);
});
