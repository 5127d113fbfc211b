import { readHostProgram } from "#apply/prepare/index.js";
import { sudoersFor } from "#hosts/transport/index.js";

const LOGIN = process.env["POINTSMAN_LAB_LOGIN"] ?? "root";
if (!["root", "sudo"].includes(LOGIN)) throw new Error(`POINTSMAN_LAB_LOGIN is ${LOGIN}, not root or sudo.`);

/** Whether Pointsman logs in to the hosts as a user who has only the narrow sudo rule. */
export const HAS_NARROW_RULE = LOGIN === "sudo";

/** The user that Pointsman logs in as. */
export const LAB_USER = HAS_NARROW_RULE ? "ops" : "root";

/** Runs a script as root on one host, with this input. Throws if it fails. */
type RootConsole = (script: string, input: string) => Promise<string>;

const RULES = "/etc/sudoers.d/ops";

/** The user takes over root's key, so a login as root fails. */
const ADD_USER = `set -e
id ops >/dev/null 2>&1 || useradd -l -m -p '*' ops
if [ -d /root/.ssh ]; then rm -rf ~ops/.ssh; mv /root/.ssh ~ops/; chown -R ops: ~ops/.ssh; fi`;

/**
 * Does what "Hosts with sudo" in the manual tells root to do, with what `init --host-program` and `init --sudoers ops` print. Throws if
 * sudo then allows the user anything else.
 */
export async function installNarrowRule(root: RootConsole, allowsGuarded: boolean): Promise<void> {
  const rules = sudoersFor(LAB_USER, allowsGuarded);
  if (!rules.ok) throw new Error(rules.error);
  const program = "/var/lib/pointsman/pointsman-host";
  await root(
    `set -e; install -d -m 700 /var/lib/pointsman/; cat >${program}.new; chmod 700 ${program}.new; mv ${program}.new ${program}`,
    readHostProgram().text,
  );
  const listed = await root(`set -e; cat >${RULES}; chmod 440 ${RULES}; sudo -l -U ops`, rules.value);
  const [granted, wanted] = [listed, rules.value].map((text) => text.match(/\(\w+[^()\n]*\) .*/g)?.join());
  if (granted !== wanted) throw new Error(`sudo allows more or less than the narrow rule:\n${listed}`);
}

/** Leaves these booted hosts with only the narrow rule, and the one for guarded changes. If the login is root, it does nothing. */
export function setUpLogin(hosts: readonly RootConsole[]): Promise<void> {
  return withFullSudo(hosts, async () => undefined);
}

/**
 * Does work that the narrow rule is not enough for, such as `init`, with full sudo. Afterwards these booted hosts have only the narrow rule, with
 * the one for guarded changes. If the login is root, it only does the work.
 */
export async function withFullSudo<T>(hosts: readonly RootConsole[], work: () => Promise<T>): Promise<T> {
  if (!HAS_NARROW_RULE) return work();
  const full = "ops ALL=(ALL) NOPASSWD: ALL\n";
  await Promise.all(hosts.map((root) => root(`${ADD_USER}\ncat >${RULES}`, full)));
  try {
    return await work();
  } finally {
    await Promise.all(hosts.map((root) => installNarrowRule(root, true)));
  }
}
