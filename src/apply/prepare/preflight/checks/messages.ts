import { RECORD_STATES, type RecordState } from "#apply/engine/index.js";
import { fewQuoted, plural, quoted, quotedAnd } from "#model/text/index.js";

/** The messages of the pre-flight checks. Those that start in lower case follow "On HOSTS:". */
export const say = {
  noSession: (purpose: string, why: string): string => `no session for ${purpose}: ${clause(why)}.`,
  sessions: (hosts: number): string => `${plural(hosts, "host")} can be reached for probes and for changes.`,
  noProgram: (hosts: readonly string[], why: string): string =>
    `Cannot run the host program on ${quoted(hosts)}: ${clause(why)}.`,
  commands: "Each host accepts the commands and files of all its phases.",
  commandsHint: "The host would refuse a phase for this reason. Correct it, and run `apply` again.",
  noAnswerHint: "Run `apply` again. If the host is slow or busy, raise `--request-timeout`.",
  guardable: "Each host allows its guarded change, has what it needs, and can undo it at boot.",
  notGuardableHint:
    "Fix that on the host, then apply the plan again. `pointsman docs tools-on-the-hosts` lists the tools that a host needs, and `pointsman docs activation` says how each file is loaded.",
  noProgramHint:
    "It needs a root login or a sudo rule (`pointsman init --sudoers USER`), and a writable state directory.",
  program: (hosts: number): string => `The host program runs on ${plural(hosts, "host")}.`,
  noClocks: (host: string): string => `\`${host}\` has just rebooted, or has no working monotonic clock.`,
  noClocksHint:
    "The rollback timer needs /proc/uptime. Detecting a reboot needs /proc/sys/kernel/random/boot_id.",
  clocks: "Every host has a boot ID and a monotonic clock.",
  claimed: (run: string, holder?: string): string =>
    `run \`${run}\`${holder ? ` of \`${holder}\`` : ""} holds the lock.`,
  claimedHint: (run: string): string =>
    `Run \`pointsman resume ${run}\` or \`pointsman rollback ${run}\`. If neither works, or its journal is lost, run \`pointsman unlock ${run}\`.`,
  leftover: (record: string, state: RecordState): string =>
    `the earlier change \`${record}\` is unfinished (${RECORD_STATES[state]}).`,
  leftoverHint: (record: string, folder: string): string =>
    `Finish its run with \`pointsman resume\`. To roll it back manually, run \`sh ${folder}/pointsman-host revert ${record}\` on the host. To keep the host as it is, run \`pointsman unlock ${record.replace(/-(?:p\d+(?:-r\d+)?|(?:ha-)?services(?:-\d+)?)$/, "")}\`.`,
  unpersisted: (record: string): string =>
    `change \`${record}\` is confirmed, but not fully written to disk. A reboot would undo it.`,
  clear: "No host is locked or has an unfinished change.",
  skew: (host: string, seconds: number): string =>
    `The clock on \`${host}\` differs from this machine's by ${seconds} s.`,
  skewHint: "Check NTP on the host. The run is not affected, but log timestamps will not match.",
  noClock: (host: string, why: string): string => `Cannot read the clock on \`${host}\`: ${clause(why)}.`,
  noSkew: "All clocks agree within 5 s.",
  uncommitted: (folder: string, files: string): string =>
    `\`${folder}\` has uncommitted changes in ${files}.`,
  uncommittedHint: "Commit the config files to keep a record of what is written to the hosts.",
  noRepository: (folder: string): string => `The config directory \`${folder}\` is not in a git repository.`,
  committed: "The configuration is committed.",
  noFolder: "The plan is from a commit or a change file, or writes no files.",
  onlyOthers: (what: string): string => `No changed host ${what}.`,
  notRead: (what: string, why: string): string => `cannot check ${what}: ${clause(why)}.`,
  acceptedForLater: (name: string): string => `The run will not stop for \`--accept ${name}\`.`,
  unansweredHint: "The change needs that answer, so run the command again.",
  noOldSystem: "/nix/var/nix/profiles/system is missing.",
  noOldSystemHint: "Repair the profile first. Without it, there is no system to boot or to roll back to.",
  notBooted: (current: string, profile: string): string =>
    `the running system is \`${current}\`, but a reboot would start \`${profile}\`.`,
  notBootedHint:
    "Run `nixos-rebuild switch` on the host first, so that a reboot returns to the running system.",
  oldSystem: "Each NixOS host would boot the network that it has now.",
  staged:
    "/etc/network/interfaces.new exists. Proxmox will replace the interfaces file with it at the next boot.",
  stagedHint: "Apply or revert the pending change in the Proxmox web interface first.",
  noStaged: "No Proxmox host has a pending network change.",
  uciChanges: (changes: number): string => `\`uci changes\` lists ${plural(changes, "uncommitted change")}.`,
  uciHint:
    "Review them, then run `uci commit` or `uci revert`. Otherwise they would be committed with the plan's changes.",
  noUci: "uci is not installed.",
  uci: "No OpenWrt host has uncommitted settings.",
  cloudInitWell: "cloud-init does not overwrite the changed files.",
  cloudInitAlways: (source: string): string =>
    `cloud-init rewrites the changed files at every boot (data source \`${source}\`). A reboot would undo the change.`,
  cloudInit:
    "cloud-init manages the changed files. It rewrites them if the instance ID changes, for example after you edit the cloud-init settings.",
  cloudInitSource:
    "After the run, set the same values in its source, such as Terraform. If you cannot, write `network: {config: disabled}` to /etc/cloud/cloud.cfg.d/99-disable-network-config.cfg on the host.",
  cloudInitHint:
    "Write `network: {config: disabled}` to /etc/cloud/cloud.cfg.d/99-disable-network-config.cfg on the host.",
  networkManagerWell: "No changed interface has a conflicting NetworkManager profile.",
  networkManager: (link: string): string =>
    `NetworkManager manages \`${link}\`. It would restore its own profile after a restart or a loss of carrier.`,
  networkManagerHint:
    "If other files configure the interface, add it to `unmanaged-devices` in NetworkManager.conf. Otherwise add its keyfiles to the fleet file as `networkmanager: PATH`.",
  sshAddressWell: "No SSH server was found that listens only on addresses that the plan removes.",
  sshAddress: (addresses: readonly string[]): string =>
    `sshd listens only on ${quoted(addresses)}, which the plan removes. You would be locked out.`,
  sshAddressHint: "Remove `ListenAddress` from sshd_config and restart sshd.",
  lostProxy: (command: string, via: string, address: string): string =>
    `The login uses \`ProxyCommand ${command}\`, which goes through \`${via}\` at \`${address}\`. That address will be removed, and Pointsman cannot give the command another.`,
  lostProxyHint: (via: string): string =>
    `In your SSH config, replace it with a \`ProxyJump\` to \`${via}\`, which Pointsman follows to its new address. \`--ssh-config FILE\` uses another config for one command.`,
  notMovable: (address: string) => `keepalived is not running, or has no instance for \`${address}\` alone.`,
  notMovableHint:
    "Give it an instance of its own. If kube-vip holds it, run `pointsman collect` and plan again. For any other holder, move it alone, with `vip` and `vipHolder: other`.",
  modulesWell: "No kernel module was found missing.",
  noModule: (kind: string, module: string): string =>
    `The kernel cannot create ${kind} interfaces: the module \`${module}\` is missing.`,
  noModuleHint: (module: string): string =>
    `Install \`${module}\`, or reboot if the kernel was upgraded. For a lab, start it in the shell of \`pointsman lab kernel\`.`,
  keepalivedWell: "keepalived runs on no host that loses an address.",
  keepalived: "keepalived releases its virtual addresses when its source address or prefix length changes.",
  keepalivedHint: "Expect them to be down for one election: 4 s with `advert_int 1`.",
  noIfupdown: "neither ifupdown nor ifupdown2 is installed, so nothing would read the changed files at boot.",
  noHelper: (kind: string): string => `ifupdown cannot create the new ${kind} at the next boot.`,
  helperHint: (name: string): string => `Install the package \`${name}\`.`,
  ifupdownHint:
    "List the host's real config files in the fleet file, or pass `--persist never` and edit them yourself.",
  ifupdown: "ifupdown is installed on every changed host that needs it.",
  members: (cluster: string, members: number): string =>
    members === 1
      ? `The etcd member of cluster \`${cluster}\` is healthy.`
      : `All ${members} etcd members of cluster \`${cluster}\` are healthy.`,
  noEtcd: (cluster: string): string =>
    `No server in cluster \`${cluster}\` has etcd listening on 127.0.0.1:2381, so quorum will not be checked.`,
  membersHint: "Repair the cluster first: one more failure could cost etcd its quorum.",
  noSnapshot: (cluster: string, why: string): string =>
    `No etcd snapshot was found for cluster \`${cluster}\`: ${clause(why)}.`,
  oldSnapshot: (cluster: string, hours: number): string =>
    `The latest etcd snapshot of cluster \`${cluster}\` is ${hours} h old.`,
  badSnapshot: (cluster: string, file: string): string =>
    `etcdctl cannot read \`${file}\`, the latest etcd snapshot of cluster \`${cluster}\`.`,
  snapshotHint: (command: string): string => `Run \`${command}\` on a server.`,
  ownSnapshot: (cluster: string, folder: string): string =>
    `The run first saves an etcd snapshot of cluster \`${cluster}\` in ${folder}.`,
  snapshot: (cluster: string, minutes: number): string =>
    `The latest etcd snapshot of cluster \`${cluster}\` is ${minutes} min old.`,
  losesData: (pod: string, node: string): string =>
    `The run evicts \`${pod}\` from \`${node}\`. The data in its \`emptyDir\` would be lost.`,
  losesDataHint: "Save that data, or move the pod first.",
  manifestApplied: (program: string, path: string, objects: readonly string[]): string =>
    `${program} applies \`${path}\` at each start, which would undo the change of ${fewQuoted(objects)}.`,
  skipManifest: (path: string): string =>
    `Create an empty \`${path}.skip\` there. After the run, make the same change in the manifest, and remove that file.`,
  manifestSkipped: (program: string, path: string, objects: readonly string[]): string =>
    `${program} skips \`${path}\`, which has deployed ${fewQuoted(objects)}.`,
  manifestSkippedHint: "Make the same change in it before you remove its `.skip` file.",
  chartInstalled: (program: string, chart: string, objects: readonly string[]): string =>
    `${program} installs the HelmChart \`${chart}\` again after an upgrade or an edit, which would undo the change of ${fewQuoted(objects)}.`,
  pauseChart: (namespace: string, name: string): string =>
    `Run \`kubectl -n ${namespace} annotate helmchart ${name} helmcharts.helm.cattle.io/unmanaged=true\`. After the run, make the same change in its values or its HelmChartConfig, and remove the annotation.`,
  chartUnmanaged: (program: string, chart: string, objects: readonly string[]): string =>
    `${program} leaves the HelmChart \`${chart}\` alone, which has deployed ${fewQuoted(objects)}.`,
  chartUnmanagedHint: "Make the same change in its values before you remove its annotation `unmanaged`.",
  noClusterEtcd: "No cluster has more than one server.",
  noAddress: "No cluster has a virtual address.",
  holders: (address: string, found: string): string =>
    `Exactly one host must answer for the virtual address \`${address}\`, but ${found}.`,
  awaitsFailover: (address: string, seconds: number): string =>
    `Waiting (up to ${seconds} s) for exactly one host to answer for \`${address}\`. A failover may be under way.`,
  holdersHint:
    "Check which hosts have the address (`ip addr`) and which reply (`arping -b`). Keep it on one host.",
  addressUnknown: (address: string, why: string): string =>
    `Cannot check which host answers for \`${address}\`: ${clause(why)}.`,
  holder: (address: string, mac: string): string => `One host answers for \`${address}\`, ${mac}.`,
  dnsAnswers: "The new DNS servers answer.",
  dnsHint: "Correct the address, or start the server and allow DNS queries to it.",
  dnsLater: "The change may make it reachable, so it is queried again before any host depends on it.",
  readsRules: "The state and firewall of each changed host can be read before it is confirmed.",
  readsNoRules:
    "The login is not root, so the gate cannot read new firewall rules or send from pods. Its other probes still run.",
  addressesFree: "No other machine answers ARP for the new IPv4 addresses.",
  addressTakenHint: "Choose an unused address, or take it from that machine first.",
  addressProxied: (address: string, mac: string): string =>
    `${mac} answers ARP for \`${address}\`, but as a proxy: it answers for other addresses too.`,
  notProbed: (address: string, why: string): string =>
    `cannot check whether another machine has \`${address}\`: ${clause(why)}.`,
  probedLater: (addresses: readonly string[]): string =>
    `The ARP probe for ${quotedAnd(addresses, MAX_NAMED)} waits for the interface, under the rollback timer.`,
  neverProbed: (addresses: readonly string[]): string =>
    `No ARP probe is sent for ${quotedAnd(addresses, MAX_NAMED)}, because only the rollback brings up the interface.`,
  noNewGateway: "No route gets a next hop outside the fleet.",
  gatewayAnswers: (gateway: string): string => `The new gateway \`${gateway}\` answers.`,
  gatewaySilent: (gateway: string, hosts: string): string =>
    `The new gateway \`${gateway}\` does not answer a ping from ${hosts}; the old one does.`,
  gatewayHint: "Check its address, and whether it ignores pings.",
  gatewayUnchecked: (gateway: string, hosts: string): string =>
    `The new gateway \`${gateway}\` could not be checked from ${hosts} before the change.`,
  noConsole: (hosts: string): string => `The fleet file lists no console for ${hosts}.`,
  consoleHint: "In case SSH fails, add `console: TEXT` with each host's location or BMC address.",
  consoles: "Every changed host has a console listed.",
  noFleet: "Some pre-flight checks were skipped because they need the fleet file (`--fleet FILE`).",
  devicesOff: (names: readonly string[]): string =>
    `No host reaches ${quoted(names)} now, so the gates do without ${names.length === 1 ? "that device" : "those devices"}.`,
  disagrees: (differing: number, cells: number, first: string): string =>
    `Current connectivity differs from the plan in ${differing} of ${plural(cells, "probe")}: ${clause(first)}.`,
  disagreesHint:
    "Investigate with `pointsman collect` and `pointsman trace`. Then fix the network, or plan again.",
  unmeasured: (missing: number, cells: number, first: string): string =>
    `${missing} of ${plural(cells, "probe")} could not be run: ${clause(first)}.`,
  unmeasuredHint: "Every host needs fping or ping, and permission to use it.",
  agrees: (cells: number): string => `Connectivity matches the plan (${plural(cells, "probe")}).`,
  /** `a`, `b` and 3 more. */
  named: (names: readonly string[]): string => quotedAnd(names, MAX_NAMED),
} as const;

const MAX_NAMED = 4;

function clause(text: string): string {
  return text.replace(/\.$/, "");
}
