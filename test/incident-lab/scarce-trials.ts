import { cpSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { since } from "../rollout-lab/faults.js";
import type { IncidentLab } from "./incident-lab.js";
import { lastRun } from "./last-run.js";
import { fleetFacts, liveRecords, problemsAt, type Whole, wholeOf } from "./standing.js";
import { PROGRESS } from "./start.js";
import { expectCode, type Moment, type Work } from "./window-trials.js";

/**
 * The location that becomes unwritable on one host. A NixOS node writes its state directory, the store's profile and the next boot
 * entry. None is in /etc, whose files link into the store. Only the hypervisor has its configuration in /etc, so it gets an extra route
 * to make it take part.
 */
export type Scarce =
  | "full state directory"
  | "read-only store"
  | "full profile"
  | "read-only /boot"
  | "full /boot"
  | "read-only /etc";

interface Scarcity {
  readonly host: string;
  readonly path: string;
  /** Mounts a small file system on the path before the run. If omitted, the path is made read-only. */
  readonly options?: string;
}

const SCARCITIES: Readonly<Record<Scarce, Scarcity>> = {
  "full state directory": { host: "nl-k8s-01", path: "/var/lib/pointsman", options: "size=8m" },
  "read-only store": { host: "nl-k8s-02", path: "/nix" },
  // Profiles and what the stand-in boots are symbolic links: they need no block, but an inode.
  "full profile": { host: "nl-k8s-03", path: "/nix/var/nix/profiles", options: "size=8m,nr_inodes=40" },
  "read-only /boot": { host: "nl-k8s-04", path: "/boot" },
  "full /boot": { host: "nl-k8s-01", path: "/boot", options: "size=8m,nr_inodes=40" },
  "read-only /etc": { host: "nl-pve-01", path: "/etc" },
};

const MAKE_SMALL = `
mkdir -p "$1" && mount -t tmpfs -o "mode=0755,$2" small /mnt && cp -a "$1/." /mnt/ && mount --bind /mnt "$1" && umount /mnt`;
const FILL = `
cat /dev/zero >"$1/ballast" 2>/dev/null
i=0
while true >"$1/ballast-$i"; do i=$((i + 1)); [ "$i" -lt 1000 ] || exit 1; done 2>/dev/null
exit 0`;
const FILL_BLOCKS = 'cat /dev/zero >"$1/ballast" 2>/dev/null; [ -s "$1/ballast" ]';
const MAKE_READ_ONLY = 'mount --bind "$1" "$1" && mount -o remount,ro,bind "$1"';
/** Unmounting a small file system loses its contents, so they are first copied underneath it. */
const LIFT_FULL = `
rm -f "$1"/ballast* && mount --bind / /mnt && find "/mnt$1" -mindepth 1 -delete && cp -a "$1/." "/mnt$1/" &&
  umount /mnt && umount -l "$1"`;

async function strike(lab: IncidentLab, { host, path, options }: Scarcity): Promise<void> {
  const fill = options?.includes("nr_inodes") === true ? FILL : FILL_BLOCKS;
  await lab.must(host, "sh", "-c", options === undefined ? MAKE_READ_ONLY : fill, "sh", path);
}

async function lift(lab: IncidentLab, { host, path, options }: Scarcity): Promise<void> {
  if (options === undefined) await lab.must(host, "umount", "-l", path);
  else await lab.must(host, "sh", "-c", LIFT_FULL, "sh", path);
}

/**
 * A location is unwritable on one host. All hosts must end new or all old, as the run reports, and none armed. If it is unwritable from
 * the start, no host is ever armed.
 */
export function scarce(what: Scarce, when: "before" | Moment): Work {
  return async (ready) => {
    const { lab, ends, systems } = ready;
    const scarcity = SCARCITIES[what];
    const plan = what === "read-only /etc" ? await planWithHypervisor(lab) : ready.plan;
    const hypervisor = await filesOfHypervisor(lab);
    if (scarcity.options !== undefined)
      await lab.must(scarcity.host, "sh", "-c", MAKE_SMALL, "sh", scarcity.path, scarcity.options);
    if (when === "before") await strike(lab, scarcity);
    const earlier = JSON.stringify(lastRun(lab.stateFolder));
    const begun = performance.now();
    const applying = lab.apply(plan, systems);
    if (when !== "before") {
      await applying.says(PROGRESS[when]);
      await strike(lab, scarcity);
    }
    const ended = await applying.ended;
    const armed = await liveRecords(lab);
    await lift(lab, scarcity);
    const whole = wholeOf(await fleetFacts(lab), ends);
    const seconds = since(begun);
    const journal = lastRun(lab.stateFolder);
    // A run that the pre-flight checks refuse has no journal, so the last one may be an earlier trial's.
    const isSwitched = JSON.stringify(journal) !== earlier && journal?.some(({ verb }) => verb === "switch");
    const isNew = ended.code === 0;
    const own = [
      ...(when === "before" ? expectCode(ended, 3, 4, 9) : expectCode(ended, 0, 3, 4)),
      ...(when === "before" && isSwitched ? ["somebody switched"] : []),
      ...armed,
      ...wrongEnd(whole, isNew),
      ...(await problemsAt(lab, isNew ? ends.new : ends.old)),
    ];
    const back = isNew ? expectCode(await lab.rollback().ended, 0) : [];
    const left = isNew ? await problemsAt(lab, ends.old) : [];
    const isKept = (await filesOfHypervisor(lab)) === hypervisor;
    return {
      what: `${what} of ${scarcity.host}, ${when}: exit code ${ended.code}`,
      problems: [...own, ...back, ...left, ...(isKept ? [] : ["the hypervisor is not as before"])],
      whole,
      seconds,
    };
  };
}

function wrongEnd(whole: Whole, isNew: boolean): readonly string[] {
  const wanted = isNew ? "new" : "old";
  return whole === wanted ? [] : [`expected all ${wanted}, found ${whole}`];
}

const HYPERVISOR = "nl-pve-01";

async function filesOfHypervisor(lab: IncidentLab): Promise<string> {
  return `${await lab.networkOf(HYPERVISOR)}\n${await lab.must(HYPERVISOR, "cat", "/etc/network/interfaces")}`;
}

/** The change of the nodes, and a route of one hypervisor to the guests' zone. */
async function planWithHypervisor(lab: IncidentLab): Promise<string> {
  const tree = lab.tree("hypervisor");
  cpSync(lab.tree("fixed"), tree, { recursive: true });
  const file = join(tree, "machines", HYPERVISOR, "interfaces-lab");
  const text = readFileSync(file, "utf8");
  const route = "\tup ip route add 10.20.0.0/16 via 10.11.0.1 dev vmbr1\n";
  writeFileSync(file, text.replace("\tbridge-fd 0\n", `\tbridge-fd 0\n${route}`));
  const { path, code, stdout, stderr } = await lab.plan("hypervisor");
  if (code !== 0) throw new Error(`plan ended with ${code}: ${stdout}${stderr}`);
  return path;
}
