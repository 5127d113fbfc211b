import { tryParseJson } from "#model/index.js";
import { destinationLike, parseDestination } from "./destination.js";

/** The hosts of an Ansible inventory. */
export interface Inventory {
  /** The SSH destination of each host, by its name there. */
  readonly hosts: ReadonlyMap<string, string>;
  /** Those that Ansible does not reach by SSH, or whose login only a play can work out. */
  readonly skipped: readonly { readonly name: string; readonly why: "connection" | "value" }[];
}

const BY_SSH = /^(?:ansible\.builtin\.)?(?:ssh|smart|paramiko(?:_ssh)?)$/;

/** Parses the output of `ansible-inventory --list`. Only the variables of a login are read. */
export function parseInventory(text: string): Inventory {
  const { _meta: meta, ...groups } = fieldsOf(tryParseJson(text));
  const variables = fieldsOf(fieldsOf(meta)["hostvars"]);
  // A host without variables is listed only in its groups.
  const members = Object.values(groups).flatMap((group): readonly string[] => {
    const { hosts } = fieldsOf(group);
    return Array.isArray(hosts) ? hosts.flatMap((name) => textOf(name) ?? []) : [];
  });
  const hosts = new Map<string, string>();
  const skipped: Inventory["skipped"][number][] = [];
  for (const name of new Set([...members, ...Object.keys(variables)])) {
    const own = fieldsOf(variables[name]);
    const ssh = findDestination(name, own);
    if (!BY_SSH.test(textOf(own["ansible_connection"] ?? "ssh") ?? ""))
      skipped.push({ name, why: "connection" });
    else if (ssh === null) skipped.push({ name, why: "value" });
    else hosts.set(name, ssh);
  }
  return { hosts, skipped };
}

/** null if a value is encrypted, a template or invalid. Of a variable's two names, the ssh plugin prefers that with `ssh`. */
function findDestination(name: string, own: Readonly<Record<string, unknown>>): string | null {
  const read = (key: string, fallback: string): string | null => {
    const text = textOf(own[`ansible_ssh_${key}`] ?? own[`ansible_${key}`] ?? fallback);
    const filled = text?.replace(/\{\{\s*inventory_hostname\s*\}\}/g, () => name);
    return filled === undefined || /^-|[{}\s]/.test(filled) ? null : filled;
  };
  const [host, user, port] = [read("host", name), read("user", ""), read("port", "")];
  if (host === null || user === null || port === null) return null;
  return parseDestination(destinationLike({ user, port }, host).ssh)?.ssh ?? null;
}

/** Text that must not be expanded comes in a wrapper. */
function textOf(value: unknown): string | null {
  const bare = fieldsOf(value)["__ansible_unsafe"] ?? value;
  return typeof bare === "string" || typeof bare === "number" ? `${bare}` : null;
}

function fieldsOf(value: unknown): Readonly<Record<string, unknown>> {
  return typeof value === "object" && value !== null ? { ...value } : {};
}

/** The first path that looks like an inventory. */
export function findInventory(paths: readonly string[]): string | undefined {
  return paths.find((path) => /(?:^|\/)(?:inventory(?:\.(?:ini|ya?ml))?|hosts\.(?:ini|ya?ml))$/.test(path));
}
