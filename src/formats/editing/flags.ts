import { type K3sConfiguration, type K3sOpaque, nodeIpsOf, opaqueSetting } from "#model/index.js";
import { canonicalIps, formatIp } from "#model/ip/index.js";
import { ADDRESS_FLAGS, type AddressFlag, ARGUMENT_FLAGS, type FlagEdit } from "./edit.js";

/** The values of the editable k3s flags, as written; null if the files set none. */
export type Flags = Partial<Record<FlagEdit["subject"], string | null>>;

/** Whether a flag holds a list of addresses or names. */
export function isAddressFlag(flag: string): flag is AddressFlag {
  return ADDRESS_FLAGS.some((each) => each === flag);
}

/** The arguments that say where a component listens or connects. Any other may be an identity, such as the issuer of tokens. */
const ADDRESS_ARGUMENT = /(?:^|[ -])(?:node-ip|address|etcd-servers|(?:listen|advertise)-[a-z-]+-urls)$/;

/** Whether a setting is a component's argument that no edit may change, even through a variable. */
export function isFixedArgument({ name }: K3sOpaque): boolean {
  return name.includes("-arg ") && !ADDRESS_ARGUMENT.test(name);
}

/** The values that the files give these flags. */
export function flagsOf(k3s: K3sConfiguration | null): Flags {
  const { flannelBackend = null, flannelLink = null, server = null } = k3s ?? {};
  return {
    "node-ip": joinNames(nodeIpsOf(k3s).map(formatIp)),
    "flannel-backend": flannelBackend,
    "flannel-iface": flannelLink,
    server,
    ...Object.fromEntries(ADDRESS_FLAGS.map((flag) => [flag, joinNames(namesOfFlag(k3s, flag))])),
  };
}

/** What an edit replaces in these flags. Its own `from` may come from another file of the host. */
export function oldValueOf(flags: Flags, { subject, from, to }: FlagEdit): string | null {
  if (isAddressFlag(subject)) return from;
  if (subject !== "node-ip") return flags[subject] ?? null;
  return flags[subject]?.split(",").find((ip) => ip.includes(":") === to.includes(":")) ?? null;
}

/** The addresses, in canonical form, and the names that the files give one such flag. */
export function namesOfFlag(k3s: K3sConfiguration | null, flag: AddressFlag): readonly string[] {
  if (flag === "tls-san") return [...new Set(k3s?.tlsSans.map(canonicalIps))];
  const values = (k3s?.otherSettings ?? []).filter(({ key }) => key === flag);
  if (!ARGUMENT_FLAGS.some((each) => each === flag))
    return [
      ...new Set(values.flatMap(({ value }) => value.split(",").map((name) => canonicalIps(name.trim())))),
    ];
  const hidden = (k3s?.opaque ?? []).filter(({ name }) => name.split(" ")[0] === `--${flag}`);
  return [
    ...hidden,
    ...values.map(({ value, source }) => opaqueSetting(value.split("=")[0] ?? "", value, source)),
  ]
    .filter(({ name }) => ADDRESS_ARGUMENT.test(name))
    .flatMap(({ addresses }) => addresses);
}

/** The flags once an edit is made: in a list one item is added or replaced, else the whole value. */
export function withFlag(flags: Flags, edit: FlagEdit): Flags {
  const [{ subject, to }, from] = [edit, oldValueOf(flags, edit)];
  const names = flags[subject]?.split(",") ?? [];
  const edited =
    from === null
      ? [...new Set([...names, to])]
      : names.map((name, at) => (at === names.indexOf(from) ? to : name));
  return { ...flags, [subject]: isAddressFlag(subject) || subject === "node-ip" ? joinNames(edited) : to };
}

function joinNames(names: readonly string[]): string | null {
  return names.length === 0 ? null : names.toSorted().join(",");
}
