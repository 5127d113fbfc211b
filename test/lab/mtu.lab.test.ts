import { expect, it } from "vitest";
import { hostId, snapshotIn } from "#model/index.js";
import { IPV4, IPV6, parseIp } from "#model/ip/index.js";
import {
  buildChooser,
  buildSnapshotWorld,
  evaluateFlow,
  type FlowKey,
  startWalk,
  type World,
  walkFlow,
} from "#simulate/dataplane/index.js";
import { compareFlow } from "./compare.js";
import { allQuestions, type FleetSpecification, type FlowQuestion } from "./fleet-specification.js";
import { canBuildNamespaces, type KernelFlow, type Laboratory, openLaboratory } from "./laboratory.js";
import { randomIpv6MtuFleet, randomMtuFleet, sizedQuestions } from "./mtu-fleet.js";
import { shrinkFleet } from "./shrink.js";
import { readLabSnapshot } from "./simulator.js";

/** POINTSMAN_LAB_MTU_FLEETS and POINTSMAN_LAB_MTU_SEED set the run's length and seed. */
const FLEETS = Number(process.env["POINTSMAN_LAB_MTU_FLEETS"] ?? 24);
const SEED = Number(process.env["POINTSMAN_LAB_MTU_SEED"] ?? 1);
const FLOWS_PER_FLEET = 30;

// Without root the campaign beside this file fails and says why: one failure is enough.
it.runIf(canBuildNamespaces()).each([
  { family: "IPv4", draw: randomMtuFleet, fleets: FLEETS },
  { family: "IPv6", draw: randomIpv6MtuFleet, fleets: Math.ceil(FLEETS / 6) },
])(
  "the simulator gives the kernel's verdict and paths for $family packets of a size in random fleets of random MTUs",
  async ({ draw, fleets }) => {
    const laboratory = openLaboratory();
    const verdicts = new Map<string, number>();
    const faults: string[] = [];
    try {
      for (let seed = SEED; seed < SEED + fleets; seed += 1) {
        const fleet = draw(seed);
        const asked = sizedQuestions(allQuestions(fleet), { seed, most: FLOWS_PER_FLEET });
        for (const { flow, differences } of await evaluate(laboratory, fleet, asked)) {
          verdicts.set(flow.verdict, (verdicts.get(flow.verdict) ?? 0) + 1);
          if (differences.length === 0) continue;
          const isReal = await differsAgain(laboratory, fleet, flow);
          if (isReal) faults.push(await describeFault(laboratory, fleet, { flow, differences }));
        }
      }
    } finally {
      await laboratory.close();
    }
    process.stdout.write(`\n${fleets} fleets from seed ${SEED}: ${JSON.stringify([...verdicts])}\n`);
    expect(faults).toEqual([]);
    expect([...verdicts.keys()].toSorted()).toEqual(
      expect.arrayContaining(["delivered", "lost", "lost-reply"]),
    );
  },
);

interface Evaluated {
  readonly flow: KernelFlow;
  readonly differences: readonly string[];
}

async function evaluate(
  laboratory: Laboratory,
  fleet: FleetSpecification,
  asked: readonly FlowQuestion[],
  pace: "hasty" | "patient" = "hasty",
): Promise<readonly Evaluated[]> {
  const { snapshot } = await laboratory.build(fleet);
  const world = buildSnapshotWorld(snapshotIn(readLabSnapshot(snapshot), fleet.isDualStack ? IPV6 : IPV4));
  const flows = await laboratory.run(asked, pace);
  return flows.map((flow) => ({ flow, differences: compare(world, flow) }));
}

function compare(world: World, flow: KernelFlow): readonly string[] {
  const to = parseIp(flow.to);
  const host = world.indexOf.get(hostId(flow.from));
  if (to === null || host === undefined || flow.size === undefined) return ["the flow cannot be read"];
  const evaluated = evaluateFlow(world, { host, to, size: flow.size }, false);
  const lists = { verdicts: [...evaluated.verdicts], path: [...evaluated.path], back: [...evaluated.back] };
  const [paths, backs] = [evaluated.paths, evaluated.backs].map((all) => all.map((path) => [...path]));
  const simulated = { ...evaluated, ...lists, paths: paths ?? [], backs: backs ?? [] };
  const comparison = compareFlow(flow, simulated);
  if (comparison.kind === "unknown") return ["the simulator says `unknown`"];
  if (comparison.kind === "disagreed") return comparison.differences;
  const isOneWay =
    evaluated.verdicts.length === 1 && evaluated.paths.length === 1 && evaluated.backs.length === 1;
  const bytes = flow.size === "full" ? finalSizes(world, { host, to, size: flow.size }) : [undefined];
  return isOneWay && !bytes.includes(flow.bytes) ? [`bytes: kernel ${flow.bytes}, simulator ${bytes}`] : [];
}

/** Kernels differ in whether a sender learns the MTU below an IPv6 tunnel. In IPv4, one path has one size. */
function finalSizes(world: World, key: FlowKey): readonly (number | undefined)[] {
  const sizes: (number | undefined)[] = [];
  const chooser = buildChooser();
  do sizes.push(walkFlow(startWalk(world, chooser, false), key).bytes);
  while (world.family === IPV6 && chooser.advance());
  return sizes;
}

/** A busy machine may be too slow for the first check. */
async function differsAgain(
  laboratory: Laboratory,
  fleet: FleetSpecification,
  { from, to, size }: KernelFlow,
): Promise<boolean> {
  for (let look = 0; look < 2; look += 1) {
    const [again] = await evaluate(
      laboratory,
      fleet,
      [{ from, to, ...(size === undefined ? {} : { size }) }],
      "patient",
    );
    if (again === undefined || again.differences.length === 0) return false;
  }
  return true;
}

async function describeFault(
  laboratory: Laboratory,
  fleet: FleetSpecification,
  { flow, differences }: Evaluated,
): Promise<string> {
  const asked = { from: flow.from, to: flow.to, ...(flow.size === undefined ? {} : { size: flow.size }) };
  const smallest = await shrinkFleet({ ...fleet, strangers: [flow.to] }, [flow.from], async (smaller) => {
    try {
      const [again] = await evaluate(laboratory, smaller, [asked]);
      return again !== undefined && again.differences.length > 0;
    } catch {
      return false;
    }
  });
  return `${fleet.origin}: ${JSON.stringify(asked)}: ${differences.join("; ")} in ${JSON.stringify(smallest.hosts)}`;
}
