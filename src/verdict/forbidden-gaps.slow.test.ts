import { expect, it } from "vitest";
import { saveFiles } from "../../test/builders/saved-fleet.js";
import { runHere } from "../../test/cli/in-process.js";

const stanza = (link: string, address: string): string =>
  `auto ${link}\niface ${link} inet static\n address ${address}/24\n`;

const BRIDGE = "{ hosts: db, bridge: { name: br0, ports: [eth0] } }";
const REFUSAL = /^Refused: db would be cut off for a moment, but an invariant requires the flow from/;

interface Site {
  /** What the one invariant requires. */
  readonly flow: string;
  /** More lines of the stanza that becomes a bridge. */
  readonly lines?: string;
  /** More keys of the fleet file. */
  readonly keys?: string;
}

const fleetOf = ({ flow, keys = "" }: Site): string => `version: 1
name: t
hosts:
  db: { os: debian, configuration: [{ ifupdown: db }] }
  app: { os: debian, configuration: [{ ifupdown: app }] }
  desk: { os: debian, configuration: [{ ifupdown: desk }] }
segments:
  lan: { ports: [{ host: db, link: eth0 }, { host: app, link: eth0 }, { host: desk, link: eth0 }] }
${keys}
invariants: [{ flow: ${flow}, expect: delivered, why: it replicates }]
`;

async function plan(site: Site, ...options: string[]): Promise<string> {
  const folder = saveFiles({
    "pointsman.yaml": fleetOf(site),
    db: stanza("eth0", "10.0.0.1") + (site.lines ?? ""),
    app: stanza("eth0", "10.0.0.2"),
    desk: stanza("eth0", "10.0.0.3"),
    "change.yaml": `{ version: 1, changes: [${BRIDGE}] }`,
  });
  const { stdout } = await runHere(folder, ["plan", "--change", "change.yaml", ...options]);
  return stdout.replace(/\s+/g, " ");
}

const WAYS = [
  ["with a proof", "", []],
  ["without a proof", " post-up /usr/local/bin/tune\n", ["--guarded"]],
] as const;

it.each(WAYS)("A gap in a flow that an invariant requires is refused %s", async (_, lines, options) => {
  expect(await plan({ flow: "{ from: app, to: db }", lines }, ...options)).toMatch(REFUSAL);
  expect(await plan({ flow: "{ from: db, to: app }", lines }, ...options)).toMatch(REFUSAL);
});

it.each(WAYS)("An invariant between other hosts allows the gap %s", async (_, lines, options) => {
  expect(await plan({ flow: "{ from: app, to: desk }", lines }, ...options)).toMatch(/^(?:Proved|Guarded)/);
});

it("A search that gives up leaves the gap refused", async () => {
  const keys = "operator: app\nclusters: { k: { distribution: other, servers: [app], agents: [db] } }";
  const text = await plan({ flow: "{ from: app, to: db }", keys }, "--strategy", "rolling-stop");
  expect(text).toMatch(REFUSAL);
  expect(text).toContain("The search found no temporary second path.");
});

it.each([
  ["{ from: db, to: app }", REFUSAL],
  ["{ from: app, to: desk }", /^Proved/],
])("A move to another NIC also interrupts the replies to its host: %s", async (flow, verdict) => {
  const files = { app: stanza("eth0", "10.0.0.2"), desk: stanza("eth0", "10.0.0.3") };
  const folder = saveFiles({
    "pointsman.yaml": fleetOf({ flow }).replace("ports: [", "ports: [{ host: db, link: eth1 }, "),
    ...Object.fromEntries(
      ["old", "new"].flatMap((tree, at) =>
        Object.entries({ ...files, db: stanza(`eth${at}`, "10.0.0.1") }).map(([host, text]) => [
          `${tree}/${host}`,
          text,
        ]),
      ),
    ),
  });
  const { stdout } = await runHere(folder, ["plan", "--from", "old", "--to", "new"]);
  expect(stdout.replace(/\s+/g, " ")).toMatch(verdict);
});
