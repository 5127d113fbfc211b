import { err, ok, type Result } from "#model/index.js";
import type { ArpProgram } from "#model/probes/index.js";
import { some } from "./hypothesis.js";

/** These hold a packet socket only to announce the host's own addresses, for which the kernel then answers. */
const ANNOUNCERS = new Set(["keepalived", "kube-vip", "ucarp"]);

/** Units that logins, the network, the cluster or guests depend on, and those that run other people's programs. */
const VITAL =
  /^(?:ssh|dropbear|systemd-|network|NetworkManager|ifup|wicked|connman|ovs|openvswitch|tailscale|zerotier|wg-quick|openvpn|frr|bird|k3s|k0s|rke2|kubelet|snap\.microk8s|etcd|containerd|docker|crio|pve|corosync|libvirt|lxc|qemu|dbus|cron|atd\.|cloud-|rc-local|(?:\w+-)?getty|pointsman)/;

/** The one unit whose packet socket can be the source of a host's ARP replies, or why no unit should be stopped. */
export function findAnsweringUnit(
  programs: readonly ArpProgram[],
): Result<NonNullable<ArpProgram["unit"]>, string> {
  const holders = programs.filter(({ name, socket }) => socket !== undefined && !ANNOUNCERS.has(name));
  const ofArp = holders.filter(({ socket }) => socket === "arp");
  const suspects = ofArp.length > 0 ? ofArp : holders;
  const [first] = suspects;
  if (first === undefined)
    return err("The program that answers was not found. Run `pointsman diagnose` with a root login.");
  const { name, unit, isInPod } = first;
  const names = some(suspects.map((each) => each.unit?.name ?? each.name));
  if (suspects.some((each) => each.unit?.name !== unit?.name))
    return refuse(`${names} each hold a packet socket. Find the one that answers and stop it`);
  if (isInPod)
    return refuse(
      `\`${name}\` runs in a pod, which Kubernetes would restart. Remove the hosts' addresses from its pool`,
    );
  if (unit === undefined) return refuse(`No systemd service runs ${names}. Stop it yourself`);
  if (VITAL.test(unit.name))
    return refuse(`\`${name}\` runs in ${names}, which the host needs. Stop only that process`);
  if (unit.dependents.length > 0)
    return refuse(`Stopping ${names} would also stop ${some(unit.dependents)}. If that is safe, stop it`);
  return ok(unit);
}

function refuse(advice: string): Result<never, string> {
  return err(`${advice}, then run \`pointsman diagnose\` again.`);
}
