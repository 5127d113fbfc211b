import type { FileOwner } from "#model/index.js";
import { few, fewQuoted } from "#model/text/index.js";
import type { ChangedValue } from "./changed-values.js";

interface OwnerWords {
  readonly title: string;
  /** When it writes its files again. */
  readonly when: string;
  /** Where it keeps the values. */
  readonly place: string;
  readonly warning?: string;
}

const NEXT_RUN = "at its next run";
const MAY_RECREATE = "Read Terraform's plan first: a provider may reboot or recreate the guest.";
const APPLY_SDN = "`pvesh set /cluster/sdn`";

const OWNERS: Readonly<Record<FileOwner, OwnerWords>> = {
  ansible: { title: "Ansible", when: NEXT_RUN, place: "its inventory, variables or templates" },
  puppet: {
    title: "Puppet",
    when: NEXT_RUN,
    place: "its manifests or Hiera data",
    warning: "Pause its agents until then.",
  },
  salt: { title: "Salt", when: NEXT_RUN, place: "its states or pillars" },
  chef: {
    title: "Chef",
    when: NEXT_RUN,
    place: "its attributes or templates",
    warning: "Pause its clients until then.",
  },
  terraform: {
    title: "Terraform",
    when: NEXT_RUN,
    place: "its variables or templates",
    warning: MAY_RECREATE,
  },
  "cloud-init": {
    title: "cloud-init",
    when: "for a new instance ID, or at every boot in some clouds",
    place: "its source (Terraform, the VM's settings or `network-config`)",
    warning: `On Proxmox VE that changes the instance ID, so the next boot repeats the first-boot steps and by default replaces the SSH host keys. ${MAY_RECREATE}`,
  },
  "proxmox-container": {
    title: "Proxmox VE",
    when: "when the container starts",
    place: "the container's network settings (`netN` in `/etc/pve/lxc/ID.conf`, or Terraform)",
  },
  "proxmox-sdn": {
    title: "Proxmox SDN",
    when: "when the SDN is applied",
    place: "`zones.cfg`, `vnets.cfg` or `subnets.cfg` in `/etc/pve/sdn`",
    warning: `Then run ${APPLY_SDN}.`,
  },
  other: {
    title: "Another program",
    when: NEXT_RUN,
    place: "the source that the file's first comment names",
  },
};

const MAX_VALUES = 6;

/** All messages of this directory. */
export const say = {
  owned: (owner: FileOwner, files: readonly string[], values: readonly string[]): string => {
    const { title, when, place, warning = "" } = OWNERS[owner];
    return `${title} generates ${fewQuoted(files)}, and will undo this change ${when}. After \`apply\`, make the same change in ${place}. ${listValues(values)}. ${warning}`.trimEnd();
  },
  undone: (owner: FileOwner, moves: readonly string[]): string => {
    const { title, when, place } = OWNERS[owner];
    return `${title} will give nodes their old addresses again ${when}, while the cluster keeps the new ones (${few(moves)}). Accept this once you are ready to set them in ${place} right after \`apply\`. If it no longer writes these files, say so under \`fileOwners\` in the fleet file.`;
  },
  changes: (changes: readonly ChangedValue[], options: readonly string[]): string => {
    if (changes.length === 0) return "the edited lines";
    return `${changes.map(describeChange).join(", ")}${options.length === 0 ? "" : ` (${options.join(", ")})`}`;
  },
  /** Proxmox VE names the interface of `ipconfigN` `ethN`. */
  proxmoxOptions: (owner: FileOwner, link: string, options: string): readonly string[] => {
    if (owner === "proxmox-container") return [`\`name=${link},${options}\``];
    const index = /^eth(\d+)$/.exec(link)?.[1];
    return owner === "cloud-init" && index !== undefined ? [`\`ipconfig${index} = "${options}"\``] : [];
  },
  sources: (owners: readonly FileOwner[], places: readonly string[]): string =>
    `Network values change in ${fewQuoted(places)}. The files that ${owners.map((owner) => (owner === "other" ? "another program" : OWNERS[owner].title)).join(" or ")} generates do not show that, so its effect is unknown.`,
  render:
    "Render the hosts' files on both sides, and plan between them. Waive this only if these lines do not reach those files.",
  sourcesLeftOut: "changed variables or templates",
  peer: (from: string, to: string | null): string => (to === null ? `remove ${from}` : `${from} -> ${to}`),
  oldPeers: (values: readonly string[]): string =>
    `Proxmox SDN's tunnels use addresses that the change removes, so guests on different nodes would lose contact. Add the new addresses in a change of their own. Then update \`peers\` in \`/etc/pve/sdn/zones.cfg\` (for EVPN, \`controllers.cfg\`): ${listValues(values)}. Run ${APPLY_SDN} and \`pointsman init\`, and remove the old addresses last.`,
} as const;

function describeChange({ link, name, from, to }: ChangedValue): string {
  const setting = `${link} ${name}`.trimStart();
  const [old, young] = [from.join(" and "), to.join(" and ")];
  if (from.length === 0) return `add ${setting} ${young}`;
  return to.length === 0 ? `remove ${setting} ${old}` : `${setting} ${old} -> ${young}`;
}

function listValues(values: readonly string[]): string {
  const more = values.length - MAX_VALUES;
  const rest = more > 0 ? [`${more} more under \`values\` in the plan file`] : [];
  return [...values.slice(0, MAX_VALUES), ...rest].join("; ");
}
