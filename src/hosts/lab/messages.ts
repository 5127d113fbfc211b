import { quoted } from "#model/text/index.js";
import { labError } from "./root/lab-error.js";

/** The texts of what can go wrong with a lab. */
export const say = {
  notRoot: labError("not-possible", () => ({
    message: "Expected to run as root, found another user: a lab makes network namespaces and mounts.",
    hint: "Run the command again with `sudo`.",
  })),
  missingCommands: labError("not-possible", (commands: readonly string[]) => ({
    message: `Expected the commands that a lab needs, found none named ${quoted(commands)}.`,
    hint: "Install them: `apt-get install iproute2 util-linux nftables systemd-container openssh-client`.",
  })),
  noControlGroups: labError("not-possible", () => ({
    message:
      "Expected control groups of version 2 at `/sys/fs/cgroup` or `/sys/fs/cgroup/unified`, found none.",
    hint: "Mount them: `mount -t cgroup2 cgroup2 /sys/fs/cgroup/unified`.",
  })),
  badLabel: labError("usage", (label: string) => ({
    message: `Expected a label of 2 to 8 lower-case letters, found \`${label}\`.`,
    hint: "Unset `POINTSMAN_LAB_LABEL`, or give it such a value.",
  })),
  badName: labError("usage", (name: string) => ({
    message: `Expected a lab name of at most 20 lower-case letters, digits and \`-\`, a letter first, found \`${name}\`.`,
    hint: "Choose such a name with `--name`.",
  })),
  badSpecification: labError("usage", (problem: string) => ({
    message: problem,
    hint: "Correct the fleet or snapshot that the lab is made from.",
  })),
  exists: labError("usage", (name: string) => ({
    message: `Expected no lab named \`${name}\`, found one, or what is left of one.`,
    hint: `Remove it with \`pointsman lab down ${name}\`, or choose another name with \`--name\`.`,
  })),
  folderTaken: labError("usage", (folder: string) => ({
    message: `Expected nothing at \`${folder}\`, where the lab is to be, found something that is not one of your labs.`,
    hint: "Choose another name with `--name`, or another folder for all labs with `POINTSMAN_LAB_FOLDER`.",
  })),
  interrupted: labError("failed", (name: string) => ({
    message: `Expected to finish the lab \`${name}\`, was interrupted: the partial lab is removed.`,
    hint: "Run the command again to build the lab.",
  })),
  notThere: labError("usage", (name: string) => ({
    message: `Expected a lab named \`${name}\`, found none.`,
    hint: "List what there is with `pointsman lab list`.",
  })),
  damaged: labError("usage", (name: string) => ({
    message: `Expected the record of the lab \`${name}\`, found what is left of a lab that did not come up whole.`,
    hint: `Remove it with \`pointsman lab down ${name}\`.`,
  })),
  unknownHost: labError("usage", (name: string, host: string) => ({
    message: `Expected a host of the lab \`${name}\`, found \`${host}\`.`,
    hint: `See its hosts with \`pointsman lab list\`; the namespace of the controller is \`operator\`.`,
  })),
  noOperator: labError("usage", (name: string) => ({
    message: `Expected an operator host in the lab \`${name}\`, its fleet names none.`,
    hint: "Name it in the fleet file under `operator`, and build the lab again.",
  })),
  unknownLink: labError("usage", (host: string, link: string, known: readonly string[]) => ({
    message: `Expected a cable of \`${host}\`, found \`${link}\`; it has ${quoted(known)}.`,
    hint: "Name a link that has a cable: bridges and VLANs have none of their own.",
  })),
  refused: labError("failed", (what: string, words: string, state: string) => ({
    message: `Expected ${what}, the machine said: ${words.trim() === "" ? "nothing" : `\`${words.trim()}\``}. ${state}`,
    hint: "Check that this kernel supports the link type (some lack VLANs, bonds or dummy links). Otherwise try again.",
  })),
  notReady: labError("timed-out", (host: string, seconds: number, console: string) => ({
    message: `Expected \`${host}\` to answer on SSH within ${seconds} s, it did not; its console ends: \`${console}\`.`,
    hint: "Look at `console.log` in the folder of the host, and at `journalctl` through `pointsman lab exec`.",
  })),
  noPower: labError("usage", (host: string) => ({
    message: `Expected \`${host}\` to run, it has no power.`,
    hint: "Start it with `pointsman lab start`.",
  })),
  hasPower: labError("usage", (host: string) => ({
    message: `Expected \`${host}\` to be without power, it runs.`,
    hint: "Power it off with `pointsman lab kill` first, or reboot it.",
  })),
  stillThere: labError("failed", (name: string, left: readonly string[]) => ({
    message: `Expected nothing of the lab \`${name}\` to be left, found ${quoted(left)}.`,
    hint: "Run `pointsman lab down` again; if one of your processes still uses the lab, end it first.",
  })),
  fromInside: labError("usage", (name: string) => ({
    message: `Expected to be outside the lab \`${name}\`, found this process inside: it would end with it.`,
    hint: "Run the command from a shell that was not started by `pointsman lab exec`.",
  })),
  badPercent: labError("usage", (value: number) => ({
    message: `Expected a percentage from 1 to 100, found \`${value}\`.`,
    hint: "Write a whole number, such as `30`.",
  })),
} as const;
