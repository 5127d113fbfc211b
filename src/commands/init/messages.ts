import type { SilentHost } from "#hosts/discover/index.js";
import { fails } from "#model/index.js";
import { plural } from "#model/text/index.js";

/** All that this folder says. */
export const say = {
  asking: (names: readonly string[]): string => `Asking ${names.join(", ")} ...`,
  pinging: (count: number): string =>
    `${plural(count, "host pings", "hosts ping")} the neighbours in ${count === 1 ? "its" : "their"} own tables ...`,
  noSurvey: "its answer was cut off",
  noWay: "there is no way to it",
  askedNext: "it was not asked: only a neighbour knew of it. The next `init` asks it.",
  onlyKnownHere: "it was not asked: only this machine knew of it. `init` asks it if you name it.",
  notPrivate: "it was not asked: its address is not in a private network.",
  talos: "it runs Talos, which has no SSH; a person changes its network with `talosctl`.",
  stays: (name: string, ssh: string, seenAt: readonly string[]): string =>
    `${name} stays as it is. \`${ssh}\` may still lead to its old address${seenAt.length === 0 ? "" : `; its neighbours see it at ${seenAt.join(", ")}`}.`,
  updateNames:
    "If so, update DNS, /etc/hosts, your SSH configuration or `ssh:` in pointsman.yaml, and run `pointsman init` again.",
  staysFor: (name: string): string => `${name} stays as it is. Why it gave no login stands above.`,
  staysForKey: (name: string, ssh: string): string =>
    `${name} stays as it is. \`${ssh}\` answers, but no host key is known under that name or address.`,
  carryKeys: `A host that has moved keeps its key. To trust at its NEW address only the key that you know for its OLD one: ssh-keygen -F OLD | sed -n 's/^[^#@][^ ]* /NEW /p' >> ~/.ssh/known_hosts`,
  noHosts: fails("usage", () => ({
    message: "Expected hosts to ask, found none, and no `pointsman.yaml` here that names some.",
    hint: "Name one that you can log in to, such as `pointsman init root@node-1`. The cluster's other nodes are found from there.",
  })),
  noDestination: fails("usage", (text: string) => ({
    message: `Expected a host as ssh takes it, found \`${text}\`.`,
    hint: "Write `node-1`, `root@node-1`, `root@node-1:2222` or an address; one of IPv6 with a port as `[fd00::1]:2222`.",
  })),
  nobodyAnswered: fails("unreadable", (silent: readonly SilentHost[]) => ({
    message: `Expected a host to log in to, found none. Nothing was written. ${silent[0]?.name ?? ""}: ${silent[0]?.why ?? ""}`,
    topic: "a-host-does-not-answer",
    hint: loginHint(silent[0]?.login),
    logins: silent.flatMap(({ login }) => login ?? []),
    more: silent.slice(1).map(({ name, why }) => `${name}: ${why}`),
  })),
  badFleetFile: fails("unreadable", (path: string, why: string) => ({
    message: `Expected a fleet file that can be brought up to date, found that ${why}`,
    where: path,
    hint: "Correct it, or put it aside: `init` then writes a new one. Nothing was written.",
  })),
  wouldSpoil: fails("unreadable", (path: string, problems: readonly string[]) => ({
    message:
      "Expected a fleet file that can still be read with what was found, found that it could not. Nothing was written.",
    where: path,
    hint: "Run `pointsman init HOST` in an empty folder, and copy what is new from the file that it writes there.",
    more: problems.map((problem) => `the updated file, line ${problem}`),
  })),
} as const;

function loginHint(login: SilentHost["login"]): string {
  if (login === "unknown-key" || login === "changed-key")
    return "Compare the key with the one on the host's console. `--accept-new-host-keys` accepts unknown keys, on a network that you trust; a changed one has to be removed first: `ssh-keygen -R HOST`.";
  if (login === "denied")
    return "Put your key on the host (`ssh-copy-id USER@HOST`) or into your agent (`ssh-add`), or name another user.";
  return "Try `ssh -o BatchMode=yes HOST` by hand. After a renumbering, its name may still lead to its old address. Talos has no SSH: name another host, and its nodes become devices.";
}
