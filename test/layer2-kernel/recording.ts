import { execFileSync } from "node:child_process";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { z } from "zod";
import { readSnapshot } from "#formats/iproute2/index.js";
import { parseHost, readCollectScript } from "#hosts/probe/index.js";
import { hostId, mapHosts, type Snapshot, treeOf } from "#model/index.js";
import { buildSnapshotWorld, evaluateFlow } from "#simulate/dataplane/index.js";
import { ip } from "../builders/fleet-builder.js";
import { ROOT } from "../repository/root.js";
import type { Sites } from "./random-sites.js";

const PINGS = 3;
const ROUNDS = 4;
/** The guest sees the files and services of the machine that it runs on. */
const OF_THIS_MACHINE = /resolv|dns|units|cni|components/;

const answers = z.object({ replies: z.array(z.number()), printed: z.record(z.string(), z.string()) });
const recording = z.object({
  files: z.array(z.tuple([z.string(), z.string()])),
  cells: z.array(z.object({ from: z.string(), to: z.string(), size: z.number(), replies: z.number() })),
});

/** Builds sites under the full kernel, and stores their snapshot and the replies to their pings. Needs root. */
export function record(sites: Sites, path: string): void {
  const folder = mkdtempSync(join(tmpdir(), "pointsman-layer2-"));
  try {
    writeFileSync(
      join(folder, "sites.json"),
      JSON.stringify({ ...sites, pings: PINGS, rounds: ROUNDS, script: readCollectScript() }),
    );
    const words = ["/usr/bin/python3", "-B", join(ROOT, "test/layer2-kernel/record.py"), folder];
    execFileSync(join(ROOT, "tools/full-kernel.sh"), words, { cwd: folder, stdio: "inherit" });
    const { replies, printed } = answers.parse(
      JSON.parse(readFileSync(join(folder, "answers.json"), "utf8")),
    );
    const segments = Object.fromEntries(sites.cables.map((ends, number) => [`cable${number}`, ends]));
    const files = Object.entries(printed).flatMap(([host, text]) =>
      [...parseHost(text).files]
        .filter(([name]) => !OF_THIS_MACHINE.test(name))
        .map(([name, content]) => [`hosts/${host}/${name}`, content]),
    );
    files.push(["wiring.json", JSON.stringify({ segments })]);
    const cells = sites.cells.map((cell, index) => ({ ...cell, replies: replies[index] }));
    writeFileSync(path, gzipSync(JSON.stringify(recording.parse({ files, cells }))));
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/**
 * The cells of a recording, by how the model's verdict compares with the kernel. `delivered` and `lost` are right. `unsteady` ones are
 * unknown too, and the kernel answered only some of their pings.
 */
export type Tally = Readonly<Record<"delivered" | "lost" | "unknown" | "unsteady" | "wrong", string[]>>;

/** Compares the model with a recording: as collected, and without what config files cannot show. */
export function compareRecording(path: string): Readonly<Record<"collected" | "unobserved", Tally>> {
  const { files, cells } = recording.parse(JSON.parse(gunzipSync(readFileSync(path)).toString()));
  const read = readSnapshot(treeOf(new Map(files)));
  if (!read.ok) throw new Error(JSON.stringify(read.error));
  const unobserved = mapHosts(read.value.snapshot, (host) => ({
    ...host,
    links: host.links.map(({ bondState: _, ...link }) => link),
    fdb: [],
  }));
  return { collected: tally(read.value.snapshot, cells), unobserved: tally(unobserved, cells) };
}

function tally(snapshot: Snapshot, cells: z.infer<typeof recording>["cells"]): Tally {
  const world = buildSnapshotWorld(snapshot);
  const found: Tally = { delivered: [], lost: [], unknown: [], unsteady: [], wrong: [] };
  for (const { from, to, size, replies } of cells) {
    const host = world.indexOf.get(hostId(from)) ?? -1;
    const { verdicts, reasons = [] } = evaluateFlow(world, { host, to: ip(to), size }, true);
    const [only = "unknown", other] = new Set(
      verdicts.map((each) => (each === "delivered" || each === "unknown" ? each : "lost")),
    );
    const kind = other === undefined ? only : "unknown";
    found[judge(kind, replies)].push(
      `${from} to ${to}, ${size} bytes: ${replies} replies, ${verdicts} ${reasons}`,
    );
  }
  return found;
}

/** If only some pings are answered, both `delivered` and `lost` are wrong. */
function judge(verdict: "delivered" | "lost" | "unknown", replies: number): keyof Tally {
  const seen = replies === 0 ? "lost" : replies === PINGS * ROUNDS ? "delivered" : "unsteady";
  if (verdict === "unknown") return seen === "unsteady" ? seen : verdict;
  return verdict === seen ? verdict : "wrong";
}
