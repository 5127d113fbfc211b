import { plural, quoted, quotedAnd } from "#model/text/index.js";
/** All that the checks before a run say: what was found, and what to do next. A reason may be a sentence of its own. */
export const say = {
  noSession: (host: string, purpose: string, why: string): string =>
    `Expected a session for ${purpose} on \`${host}\`, found none: ${clause(why)}.`,
  sessions: (hosts: number): string => `${plural(hosts, "host")} can be reached for probes and for changes.`,
  noProgram: (hosts: readonly string[], why: string): string =>
    `Expected the host program to answer on ${quoted(hosts)}, found that it does not: ${clause(why)}.`,
  noProgramHint:
    "It needs a shell as root, or sudo for it (`pointsman init --sudoers USER`), and a folder for its state that can be written to.",
  program: (hosts: number): string => `The host program answers on ${plural(hosts, "host")}.`,
  noClocks: (host: string): string =>
    `Expected a boot id and a monotonic clock that goes forward on \`${host}\`, found none.`,
  noClocksHint:
    "The dead-man counts on /proc/uptime, and a reboot is known by /proc/sys/kernel/random/boot_id.",
  clocks: "Boot ids and monotonic clocks were read.",
  claimed: (host: string, run: string): string => `Expected no other run on \`${host}\`, found \`${run}\`.`,
  claimedHint: (host: string, run: string, folder: string): string =>
    `Finish it with \`pointsman resume ${run}\` or \`pointsman rollback ${run}\`. If its journal is lost: \`sh ${folder}/pointsman-host unclaim ${run}\` on \`${host}\`.`,
  leftover: (host: string, record: string, state: string): string =>
    `Expected nothing armed on \`${host}\`, found record \`${record}\`, which is \`${state}\`.`,
  leftoverHint: (host: string, record: string, folder: string): string =>
    `Finish its run with \`pointsman resume\`, or take it back by hand on \`${host}\`: \`sh ${folder}/pointsman-host revert ${record}\`, then \`release ${record}\`.`,
  unpersisted: (host: string, record: string): string =>
    `On \`${host}\` record \`${record}\` is confirmed, and not all of it is written to disk: a reboot would undo it.`,
  clear: "No host has another run or a change that is not finished.",
  skew: (host: string, seconds: number): string =>
    `The clock of \`${host}\` is ${seconds} s off that of this machine.`,
  skewHint: "The run does not depend on it, but times in logs will not match; look at its time server.",
  noClock: (host: string, why: string): string => `The clock of \`${host}\` was not read: ${clause(why)}.`,
  noSkew: "All clocks agree within 5 s.",
  uncommitted: (folder: string, files: string): string =>
    `Expected the configuration in \`${folder}\` to be committed, found changes in ${files}.`,
  uncommittedHint: "Commit it, so that what is written to the hosts can be found again.",
  noRepository: (folder: string): string =>
    `Expected the configuration in \`${folder}\` to be under version control, found no git repository.`,
  committed: "The configuration is committed.",
  noFolder: "The plan names no folder of new files.",
  onlyOthers: (what: string): string => `No host that changes ${what}.`,
  notRead: (host: string, what: string, why: string): string =>
    `${what} of \`${host}\` could not be read: ${clause(why)}.`,
  noOldSystem: (host: string): string =>
    `Expected the system of \`${host}\` to be there to go back to, found no /nix/var/nix/profiles/system.`,
  noOldSystemHint:
    "Without it neither a reboot nor a rollback has a system to start; repair the profile first.",
  notBooted: (host: string, current: string, profile: string): string =>
    `\`${host}\` runs \`${current}\` and would boot \`${profile}\`: a reboot during the run starts a different system.`,
  notBootedHint:
    "Run `nixos-rebuild switch` on it first, or accept that a reboot does not lead back to what runs now.",
  oldSystem: "Each NixOS host would boot the system that it runs now.",
  staged: (host: string): string =>
    `Expected no /etc/network/interfaces.new on \`${host}\`, found one: Proxmox puts it in the place of the file at the next boot.`,
  stagedHint: "Apply or revert the pending change in the web interface of Proxmox first.",
  noStaged: "No Proxmox host has a pending change of its network.",
  uciChanges: (host: string, changes: number): string =>
    `Expected no uncommitted settings on \`${host}\`, found ${plural(changes, "line")} in \`uci changes\`.`,
  uciHint:
    "Look at them, then `uci commit` or `uci revert` them: they would be committed together with the plan's.",
  noUci: (host: string): string => `Expected uci on \`${host}\`, found none.`,
  uci: "No OpenWrt host has uncommitted settings.",
  cloudInitWell: "cloud-init does not overwrite the changed files.",
  cloudInitAlways: (host: string, source: string): string =>
    `cloud-init writes the changed files of \`${host}\` anew at every boot (data source \`${source}\`): the next one would undo the change.`,
  cloudInit: (host: string): string =>
    `The changed files of \`${host}\` belong to cloud-init, which writes them anew when the machine gets another instance id, as after a change of its cloud-init settings.`,
  cloudInitHint:
    "Write `network: {config: disabled}` to /etc/cloud/cloud.cfg.d/99-disable-network-config.cfg there: then the files are yours.",
  networkManagerWell: "NetworkManager has no profile of its own on a link that changes.",
  networkManager: (host: string, link: string): string =>
    `\`${link}\` of \`${host}\` belongs to NetworkManager, which would put its own profile back when it starts again or the cable was out.`,
  networkManagerHint:
    "Where other files configure the link, name it in `unmanaged-devices` of NetworkManager.conf; else name its keyfiles in the fleet file, as `networkmanager: PATH`.",
  sshAddressWell: "No SSH server is seen to listen only on addresses that the plan removes.",
  sshAddress: (host: string, addresses: readonly string[]): string =>
    `The SSH server of \`${host}\` listens only on ${quoted(addresses)}, which the change takes away: nobody could log in after it.`,
  sshAddressHint: "Take `ListenAddress` out of its sshd_config, and start it again.",
  keepalivedWell: "keepalived runs on no host that loses an address.",
  keepalived: (host: string): string =>
    `keepalived on \`${host}\` gives its virtual addresses up when its source address changes, even if only the prefix length changes.`,
  keepalivedHint: "Expect them to be silent for one election: 4 s with `advert_int 1`.",
  noIfupdown: (host: string): string =>
    `Expected ifupdown or ifupdown2 on \`${host}\`, found none: nothing would read the changed files when it boots.`,
  ifupdownHint:
    "Name the files that configure it in the fleet file, or leave them to a person with `--persist never`.",
  ifupdown: "Each ifupdown host that changes has a program that reads its files.",
  members: (cluster: string, members: number): string =>
    members === 1
      ? `The etcd member of cluster \`${cluster}\` is healthy.`
      : `All ${members} etcd members of cluster \`${cluster}\` are healthy.`,
  noEtcd: (cluster: string): string =>
    `No server of cluster \`${cluster}\` has an etcd member that listens on 127.0.0.1:2381: its quorum will not be measured.`,
  membersHint: "Heal the cluster before its network is changed: one more failure could cost its majority.",
  noSnapshot: (cluster: string, why: string): string =>
    `No snapshot of etcd of cluster \`${cluster}\` was seen: ${clause(why)}.`,
  oldSnapshot: (cluster: string, hours: number): string =>
    `The newest snapshot of etcd of cluster \`${cluster}\` is ${hours} h old.`,
  badSnapshot: (cluster: string, file: string): string =>
    `The newest snapshot of etcd of cluster \`${cluster}\`, \`${file}\`, cannot be read back by etcdctl.`,
  snapshotHint: "Take one: `k3s etcd-snapshot save` on a server, or the same with `rke2`.",
  snapshot: (cluster: string, minutes: number): string =>
    `The newest snapshot of etcd of cluster \`${cluster}\` is ${minutes} min old.`,
  noClusterEtcd: "No cluster has more than one server.",
  noAddress: "No cluster has a virtual address.",
  holders: (address: string, found: string): string =>
    `Expected exactly one host to answer for \`${address}\`, found ${found}.`,
  holdersHint:
    "See which hosts have the address (`ip addr`) and who answers (`arping -b`), and leave one of them.",
  addressUnknown: (address: string, why: string): string =>
    `Who answers for \`${address}\` could not be heard: ${clause(why)}.`,
  holder: (address: string, mac: string): string => `One host answers for \`${address}\`, ${mac}.`,
  noNewGateway: "No route gets a next hop outside the fleet.",
  gatewayAnswers: (gateway: string): string => `The new gateway \`${gateway}\` answers.`,
  gatewaySilent: (gateway: string, hosts: string): string =>
    `The new gateway \`${gateway}\` does not answer a ping from ${hosts}; the old one does.`,
  gatewayHint: "Check its address. If the router ignores pings, pass `--skip-check new-gateway`.",
  gatewayUnchecked: (gateway: string, hosts: string): string =>
    `The new gateway \`${gateway}\` could not be checked from ${hosts} before the change.`,
  noConsole: (hosts: string): string => `The fleet file names no console for ${hosts}.`,
  consoleHint:
    "Note it as `console:` of the host in the fleet file: where to stand, or which address of its BMC.",
  consoles: "A console is noted for each host that changes.",
  noFleet: "This check needs the fleet file.",
  disagrees: (differing: number, cells: number, first: string): string =>
    `Expected the matrix as the plan has it before it begins, found ${plural(differing, "difference")} in ${plural(cells, "cell")}: ${clause(first)}.`,
  disagreesHint:
    "The network does not match the plan. See `pointsman collect` and `pointsman trace`, heal it or plan again.",
  unmeasured: (missing: number, cells: number, first: string): string =>
    `Expected to measure ${plural(cells, "cell")}, found that ${missing} could not be: ${clause(first)}.`,
  unmeasuredHint:
    "Each host of the fleet has to be able to send echo requests: it needs fping or ping, and the right to use it.",
  agrees: (cells: number): string => `The matrix is as expected: ${plural(cells, "cell")} measured.`,
  /** `a`, `b` and 3 more. */
  named: (names: readonly string[]): string => quotedAnd(names, MAX_NAMED),
} as const;

const MAX_NAMED = 4;

function clause(text: string): string {
  return text.replace(/\.$/, "");
}
