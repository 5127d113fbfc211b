import { quoted } from "#model/text/index.js";
import { labError } from "./root/lab-error.js";

/** The lab's error messages. */
export const say = {
  notRoot: labError("not-possible", () => ({
    message: "A lab needs root, to create network namespaces and mounts.",
    hint: "Run the command again with `sudo`.",
  })),
  missingCommands: labError("not-possible", (commands: readonly string[]) => ({
    message: `A lab needs commands that are not installed: ${quoted(commands)}.`,
    hint: "Install them: `apt-get install iproute2 util-linux nftables systemd-container openssh-client`.",
  })),
  /** `options` is null for a cluster, for which the lab's own kernel is too slow. */
  noDrivers: labError(
    "not-possible",
    (kinds: readonly string[], modules: readonly string[], options: string | null) => ({
      message: `The lab needs interfaces that this kernel cannot create: ${kinds.join(", ")}.`,
      hint:
        options === null
          ? `Use a machine or VM whose kernel has ${quoted(modules)}, as those of Debian and Ubuntu do.`
          : `Run \`pointsman lab kernel${options}\` and repeat the command in its shell, or use a machine whose kernel has ${quoted(modules)}.`,
    }),
  ),
  notOneSwitch: labError("usage", (host: string, links: readonly string[]) => ({
    message: `No segment has all of these cables of \`${host}\`: ${quoted(links)}.`,
    hint: "List them in one segment of the fleet file, and build the lab again.",
  })),
  noControlGroups: labError("not-possible", () => ({
    message: "cgroup v2 is not mounted at `/sys/fs/cgroup` or `/sys/fs/cgroup/unified`.",
    hint: "Mount it: `mount -t cgroup2 cgroup2 /sys/fs/cgroup/unified`.",
  })),
  notDelegated: labError("not-possible", (group: string, controller: string, reason: string) => ({
    message: `Cannot enable the cgroup controller \`${controller}\` below \`${group}\` (${reason}).`,
    hint: "In a container, first move all processes of that cgroup into a subgroup.",
  })),
  badLabel: labError("usage", (label: string) => ({
    message: `Expected a label of 2 to 8 lower-case letters, found \`${label}\`.`,
    hint: "Change or unset `POINTSMAN_LAB_LABEL`.",
  })),
  badName: labError("usage", (name: string) => ({
    message: `\`${name}\` is not a valid lab name.`,
    hint: "Give `--name` up to 20 lower-case letters, digits and hyphens, starting with a letter.",
  })),
  badSpecification: labError("usage", (problem: string) => ({
    message: problem,
    hint: "Correct the fleet or snapshot that the lab is made from.",
  })),
  exists: labError("usage", (name: string) => ({
    message: `A lab named \`${name}\` already exists.`,
    hint: `Remove it with \`pointsman lab down ${name}\`, or choose another name with \`--name\`.`,
  })),
  folderTaken: labError("usage", (folder: string) => ({
    message: `\`${folder}\` already exists, and is not one of your labs.`,
    hint: "Choose a different `--name`, or set `POINTSMAN_LAB_FOLDER` to a different directory.",
  })),
  interrupted: labError("failed", (name: string) => ({
    message: `Interrupted. The incomplete lab \`${name}\` was removed.`,
    hint: "Run the command again to build the lab.",
  })),
  notThere: labError("usage", (name: string) => ({
    message: `There is no lab named \`${name}\`.`,
    hint: "List the labs with `pointsman lab list`.",
  })),
  damaged: labError("usage", (name: string) => ({
    message: `Lab \`${name}\` is incomplete: it did not finish starting.`,
    hint: `Remove it with \`pointsman lab down ${name}\`.`,
  })),
  unknownHost: labError("usage", (name: string, host: string) => ({
    message: `Lab \`${name}\` has no host \`${host}\`.`,
    hint: "List its hosts with `pointsman lab list`. Use `operator` for the machine that runs Pointsman.",
  })),
  noOperator: labError("usage", (name: string) => ({
    message: `Lab \`${name}\` has no operator host.`,
    hint: "Set `operator` in the fleet file, and build the lab again.",
  })),
  unknownLink: labError("usage", (host: string, link: string, known: readonly string[]) => ({
    message: `\`${host}\` has no physical interface \`${link}\`. It has ${quoted(known)}.`,
    hint: "Choose one of those. Bridges and VLANs have no cable of their own.",
  })),
  refused: labError("failed", (what: string, words: string, state: string) => ({
    message: `Cannot set up ${what}: ${words.trim() === "" ? "no error message" : `\`${words.trim()}\``}. ${state}`,
    hint: "Check that this kernel supports the interface type. Otherwise try again.",
  })),
  notReady: labError("timed-out", (host: string, seconds: number, console: string) => ({
    message: `\`${host}\` did not answer on SSH within ${seconds} s. Its last console output: \`${console}\`.`,
    hint: "Read `console.log` in the host's directory, or run `journalctl` through `pointsman lab exec`.",
  })),
  noCluster: labError("failed", (host: string, step: string, said: string) => ({
    message: `Cannot start Kubernetes in the lab: step \`${step}\` failed on \`${host}\`.\n${said}`,
    hint: "Run `pointsman check`, because the nodes must reach each other. To boot only the hosts, add `--no-kubernetes`.",
  })),
  noPower: labError("usage", (host: string) => ({
    message: `\`${host}\` is powered off.`,
    hint: "Start it with `pointsman lab start`.",
  })),
  hasPower: labError("usage", (host: string) => ({
    message: `\`${host}\` is already running.`,
    hint: "Power it off with `pointsman lab kill` first, or reboot it.",
  })),
  stillThere: labError("failed", (name: string, left: readonly string[]) => ({
    message: `Cannot remove these parts of lab \`${name}\`: ${quoted(left)}.`,
    hint: "Stop any process that still uses the lab, then run `pointsman lab down` again.",
  })),
  fromInside: labError("usage", (name: string) => ({
    message: `Cannot remove lab \`${name}\` from inside it.`,
    hint: "Run the command from a shell that was not started by `pointsman lab exec`.",
  })),
  badPercent: labError("usage", (value: number) => ({
    message: `Expected a percentage from 1 to 100, found \`${value}\`.`,
    hint: "Write an integer, such as `30`.",
  })),
} as const;
