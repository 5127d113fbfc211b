import { singleQuote } from "#model/text/index.js";

/** sudo resolves the host's own name, which takes long while DNS is down. The login is then used as it is. */
const TRIAL_SECONDS = 10;

/** The exit code between the marks if the shell is now root's. */
export const IS_ROOT_SHELL = 0;

/**
 * The text that replaces a greeted shell with root's, if sudo allows that without a password. The new shell must be greeted again.
 *
 * - One `sudo` for the whole login keeps scripts out of the host's log, and lets the shell kill root's commands.
 * - The same command is tried first, because a refusal after `exec` would end the login.
 * - `-k` ignores a password that the user typed earlier.
 * - sudo's `secure_path` may lack directories of the user's PATH, such as `/usr/local/bin` on RHEL.
 * - sudo clears `SSH_CONNECTION`, which tells scripts how the login came in.
 */
export function renderRootShell(sudo: string, mark: string): string {
  const answer = `printf '\\n%s<\\n\\n%s>%s\\n' ${mark} ${mark}`;
  const start = `PATH=$PATH:$1; [ -z "$2" ] || export SSH_CONNECTION="$2"; ${answer} ${IS_ROOT_SHELL}; exec /bin/sh`;
  const shell = `${singleQuote(sudo)} -kn -- /bin/sh -c ${singleQuote(start)} sh "$PATH" "\${SSH_CONNECTION:-}"`;
  return `pm_try() {
  exec 2>/dev/null
  { ${shell} </dev/null >/dev/null; echo $?; } &
  { sleep ${TRIAL_SECONDS}; echo late; } &
}
if [ "$(pm_try | head -n 1)" = 0 ]; then exec ${shell}; else ${answer} 1; fi
`;
}
