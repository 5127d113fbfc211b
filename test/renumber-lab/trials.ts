import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect } from "vitest";
import { labWords } from "#hosts/lab/index.js";
import { digestOf } from "#plan/file/index.js";
import type { Ended } from "../incident-lab/start.js";
import { type ControllerEnd, type ControllerOrder, startController } from "../rollout-lab/kill-controller.js";
import type { Tree } from "./fleet.js";
import { announcedAddresses, heldAddresses, memberList, silentPods } from "./inspection.js";
import type { RenumberLab } from "./renumber-lab.js";

/** The path of the lab's plan, with gates that agree twice and do not wait in between. */
export async function quickPlan(lab: RenumberLab, ...options: readonly string[]): Promise<string> {
  const planned = await lab.plan(...options);
  expectSuccess(planned);
  return hurry(planned.path);
}

/** Shortens the gates of a plan file, and returns its path. */
export function hurry(path: string, limits: { readonly timeoutSeconds?: number } = {}): string {
  const plan = JSON.parse(readFileSync(path, "utf8"));
  for (const { gate } of plan.phases) Object.assign(gate, { consecutive: 2, settleSeconds: 0, ...limits });
  writeFileSync(path, JSON.stringify({ ...plan, digest: digestOf(plan) }));
  return path;
}

/** The journal of the lab's only run. */
export function readJournal(lab: RenumberLab): string {
  const runs = join(lab.stateFolder, "renumber", "runs");
  return readFileSync(join(runs, readdirSync(runs)[0] ?? "", "journal.ndjson"), "utf8");
}

/** The exit code of a fully rolled back run. */
export const ROLLED_BACK = 4;

/** Shows the command's output if its exit code is unexpected. */
export function expectSuccess({ code, stdout, stderr }: Ended, wanted = 0): void {
  expect(code, `${stderr.slice(-1000)}${stdout.slice(0, 2000)}`).toBe(wanted);
}

/** Expects the cluster's kernels, files, etcd and pods to match that config directory, with nothing from a run still active. */
export async function expectAt(lab: RenumberLab, tree: Tree): Promise<void> {
  const { distribution, datastore } = lab.given;
  for (const node of lab.nodes) {
    expect(await heldAddresses(lab, node.name), node.name).toEqual([node[tree]]);
    const config = `/etc/rancher/${distribution}/config.yaml`;
    expect(await lab.sh(node.name, `cat ${config}`)).toBe(
      readFileSync(`${lab.tree(tree)}/${node.name}/config.yaml`, "utf8").trim(),
    );
    const left = `find /etc/rancher /etc/systemd -name '??-pointsman.yaml*' -o -name 'pointsman-boot*'`;
    expect(await lab.sh(node.name, `systemctl is-active ${node.unit}; ${left}`), node.name).toBe("active");
  }
  if (datastore === "etcd") {
    expect(await lab.isEtcdWhole()).toBe(true);
    expect(await memberList(lab)).toMatchObject(lab.servers.map((node) => ({ addresses: [node[tree]] })));
  }
  if (distribution !== "k3s") return;
  for (const { name } of lab.nodes)
    expect(await lab.sh(name, "cat /run/standin-policies"), name).toBe("enforced");
  expect(await announcedAddresses(lab)).toEqual(
    Object.fromEntries(lab.nodes.map((node) => [node.name, node[tree]])),
  );
  await expect.poll(() => silentPods(lab)).toEqual([]);
}

interface Applied {
  readonly planPath: string;
  readonly deadlineSeconds?: number;
  readonly reboots?: "all";
  readonly accepted?: readonly string[];
}

/** Works on the lab's run in a process that dies at an entry of the journal; `apply` is of the plan at `planPath`. */
export function controlUntil(
  lab: RenumberLab,
  work: Applied | "resume" | "rollback",
  kill: ControllerOrder["kill"],
): Promise<ControllerEnd> {
  const reach = { kind: "ssh", configFile: lab.sshConfig } as const;
  const place = { stateFolder: lab.stateFolder, fleetPath: lab.fleetFile, reach };
  const prefix = labWords(lab.name, "operator", ["env"], lab.places);
  if (typeof work === "string")
    return startController(
      { kill, verb: work, request: { ...place, run: null, repairsJournal: false } },
      prefix,
    ).end;
  const { planPath, accepted = [], ...policy } = work;
  const rest = { configuration: null, skippedChecks: [], accepted, window: null, systems: {} };
  const request = { ...place, ...rest, planPath, policy: { ...policy, logWatchSeconds: 0 } };
  return startController({ kill, verb: "apply", request }, prefix).end;
}
