import type { LabFile, LabSpecification } from "#hosts/lab/index.js";
import type { ConfigurationTree, Fleet } from "#model/index.js";
import { allGuardedStepsOf, type PlanFile, restartsDnsmasq } from "#plan/file/index.js";
import { listDnsmasqFiles } from "#plan/guarded/index.js";

const UNIT = "/etc/systemd/system/dnsmasq.service";

/** As Debian starts it. It tries again, because an address that it listens on may come later. */
const SERVICE: readonly LabFile[] = [
  {
    path: UNIT,
    mode: 0o644,
    text: `[Unit]
After=network.target
[Service]
Type=forking
ExecStartPre=mkdir -p /etc/dnsmasq.d
ExecStart=/usr/sbin/dnsmasq --conf-dir=/etc/dnsmasq.d
Restart=on-failure
RestartSec=3
`,
  },
  { path: "/etc/systemd/system/multi-user.target.wants/dnsmasq.service", symlink: UNIT },
];

/** Runs dnsmasq with its old files on each host of a replica on which the plan restarts it. */
export function withDnsServers(
  lab: LabSpecification,
  plan: PlanFile,
  { hosts }: Fleet,
  start: ConfigurationTree,
): LabSpecification {
  const restarted = new Set(
    allGuardedStepsOf(plan).flatMap((step) => (restartsDnsmasq(step) ? step.host : [])),
  );
  return {
    ...lab,
    hosts: lab.hosts.map((host) => {
      const own = hosts.find(({ id }) => id === host.id && restarted.has(id));
      if (own === undefined || host.kind !== "systemd") return host;
      const files = listDnsmasqFiles(own, start).map(({ at, text }) => ({ path: at, mode: 0o644, text }));
      return { ...host, files: [...host.files, ...files, ...SERVICE] };
    }),
  };
}
