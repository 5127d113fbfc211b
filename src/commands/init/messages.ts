import type { Inventory, SilentHost } from "#hosts/discover/index.js";
import { fails } from "#model/index.js";
import { plural, shellQuote } from "#model/text/index.js";

/** All messages of this directory. */
export const say = {
  asking: (names: readonly string[]): string => `Connecting to ${names.join(", ")} ...`,
  pinging: (count: number): string => `Pinging the known neighbours of ${plural(count, "host")} ...`,
  noSurvey: "its output was cut off",
  noState: "`ip addr` lists nothing there, so it is probably not Linux",
  gone: (name: string): string =>
    `${name} was removed: it does not answer, and its cluster no longer lists it.`,
  goneButEdited: (name: string): string =>
    `${name} does not answer, and its cluster no longer lists it. It was kept because of your own settings or invariants. To remove it, run \`pointsman init --remove ${name}\`.`,
  isDown: (name: string): string =>
    `${name} stays in the fleet as it was. If it is gone for good, run \`pointsman init --remove ${name}\`.`,
  notInFleet: fails("usage", (name: string) => ({
    message: `Cannot remove \`${name}\`: pointsman.yaml has no such host. Nothing was written.`,
    hint: "Pass a name that is listed under `hosts`.",
  })),
  stillNamed: fails("usage", (path: string, problems: readonly string[]) => ({
    message: "The fleet file would be invalid without the removed host. Nothing was written.",
    where: path,
    hint: "Edit what still needs that host, such as an invariant or `operator`, and run this again.",
    more: problems.map((problem) => `the updated file, line ${problem}`),
  })),
  noWay: "no connection to it is configured",
  askedNext: "not tried yet, because only a neighbour lists it. The next `pointsman init` tries it.",
  onlyKnownHere: "not tried, because only this machine lists it. Pass it to `pointsman init` to try.",
  linkLocal: "not tried, because its address is link-local",
  notPrivate: "not tried, because its address is not private.",
  talos: "it runs Talos, which has no SSH. Change its network by hand with `talosctl`.",
  stays: (name: string, ssh: string, seenAt: readonly string[]): string =>
    `${name} was not updated. \`${ssh}\` may still point to its old address${seenAt.length === 0 ? "" : `; its neighbours see it at ${seenAt.join(", ")}`}.`,
  updateNames:
    "If so, update DNS, /etc/hosts, your SSH configuration or `ssh:` in pointsman.yaml, and run `pointsman init` again.",
  staysFor: (name: string): string => `${name} was not updated. The login error is shown above.`,
  staysForKey: (name: string, ssh: string): string =>
    `${name} was not updated. \`${ssh}\` answers, but no host key is known for that name or address.`,
  carryKeys: `A renumbered host keeps its key. To trust the key of its OLD address at its NEW one, run \`ssh-keygen -F OLD | sed -n 's/^[^#@][^ ]* /NEW /p' >> ~/.ssh/known_hosts\``,
  noHosts: fails("usage", () => ({
    message: "No hosts were given, and no `pointsman.yaml` in this directory lists any.",
    hint: "Pass one host that you can log in to: `pointsman init root@node-1`. The other nodes are discovered from there.",
  })),
  nothingFound: fails("usage", (skipped: readonly string[], inventory: string | undefined) => ({
    message: `No hosts were given, and none was found in the files below this directory.${skipped.length > 0 ? " Some files were skipped." : ""}`,
    hint:
      inventory === undefined
        ? "Run this in a repository with NixOS, netplan, ifupdown, UCI, networkd or NetworkManager files. Or pass one host that you can log in to: `pointsman init root@node-1`."
        : `To log in to the hosts of your Ansible inventory, run \`pointsman init --inventory ${shellQuote(inventory)}\`.`,
    more: skipped,
  })),
  noAnsible: fails("usage", () => ({
    message: "`ansible-inventory` is not installed. It is needed to read an inventory.",
    hint: "Install ansible-core, or pass the hosts: `pointsman init root@node-1`.",
  })),
  badInventory: fails("unreadable", (path: string, why: string) => ({
    message: `Cannot use the inventory: ${why}`,
    where: path,
    hint: `Check it with \`ansible-inventory -i ${shellQuote(path)} --list\`. Nothing was written.`,
  })),
  skippedInInventory: ({ name, why }: Inventory["skipped"][number]): string =>
    why === "connection"
      ? `Skipped ${name}: Ansible does not reach it by SSH.`
      : `Skipped ${name}: its address, user or port is a template, encrypted or invalid. Pass it as an argument.`,
  tooManyFiles: fails("usage", (most: number) => ({
    message: `This directory has more than ${plural(most, "file")}, so it was not searched.`,
    hint: "Run `pointsman init` in the subdirectory with the hosts' config files, or pass a host.",
  })),
  noDestination: fails("usage", (text: string) => ({
    message: `\`${text}\` is not a valid SSH destination.`,
    hint: "Write `node-1`, `root@node-1`, `root@node-1:2222` or an address. For IPv6 with a port, write `[fd00::1]:2222`.",
  })),
  nobodyAnswered: fails("unreadable", (silent: readonly SilentHost[]) => ({
    message: `Cannot log in to any host. Nothing was written. ${silent[0]?.name ?? ""}: ${silent[0]?.why ?? ""}`,
    topic: "a-host-does-not-answer",
    hint: loginHint(silent[0]?.login),
    logins: silent.flatMap(({ login }) => login ?? []),
    more: silent.slice(1).map(({ name, why }) => `${name}: ${why}`),
  })),
  badFleetFile: fails("unreadable", (path: string, why: string) => ({
    message: `Cannot update the fleet file: ${why}`,
    where: path,
    hint: "Fix the file, or rename it so that `pointsman init` writes a new one. Nothing was written.",
  })),
  wouldSpoil: fails("unreadable", (path: string, problems: readonly string[], isFromFiles?: boolean) => ({
    message: "The fleet file would be invalid after this update. Nothing was written.",
    where: path,
    hint: isFromFiles
      ? "Rename it, run `pointsman init` again, and copy your edits to the new file."
      : "Run `pointsman init HOST` in an empty directory, and copy the new entries from the file that it writes.",
    more: problems.map((problem) => `the updated file, line ${problem}`),
  })),
} as const;

function loginHint(login: SilentHost["login"]): string {
  if (login === "unknown-key" || login === "changed-key")
    return "Compare the key with the one on the host's console. On a network that you trust, pass `--accept-new-host-keys`. If the key has changed, first remove the old one with `ssh-keygen -R HOST`.";
  if (login === "denied")
    return "Copy your key to the host (`ssh-copy-id USER@HOST`), add it to your agent (`ssh-add`), or try another user.";
  return "Try `ssh -o BatchMode=yes HOST` by hand. After a renumbering, the name may still resolve to the old address. Talos has no SSH: start from another host, and the Talos nodes are added as devices.";
}
