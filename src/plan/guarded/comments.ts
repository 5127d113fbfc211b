/** The files under /etc that no reader reads, and in which a line that starts with `#` or is blank means nothing. */
const HAS_COMMENTS = [
  /^(?:fstab|crypttab|crontab|exports|modules|hosts\.(?:allow|deny)|auto\.master)$/,
  /^(?:chrony|dnsmasq|nsswitch|ntp|rsyslog|samba\/smb|ntpsec\/ntp|chrony\/chrony)\.conf$/,
  /^(?:cron|dnsmasq|exports|modprobe|modules-load|tmpfiles|udev\/rules|chrony\/(?:conf|sources))\.d\/[^/]+$/,
  /^ssh\/sshd?_config(?:\.d\/[^/]+)?$/,
  /^systemd\/.+\.(?:conf|service|socket|timer|mount|automount|link)$/,
  /^unbound\/.+\.conf$/,
  /^haproxy\/[^/]+\.cfg$/,
];

/** Whether the file at a path is known to ignore comments and blank lines. */
export function hasComments(at: string): boolean {
  return at.startsWith("/etc/") && HAS_COMMENTS.some((paths) => paths.test(at.slice("/etc/".length)));
}

/** Whether two texts of such a file differ in nothing else. */
export function isSameButForComments(old: string, text: string): boolean {
  return withoutComments(old) === withoutComments(text);
}

/** Programs disagree on a comment in or before a continued line, so that counts. */
function withoutComments(text: string): string {
  return text
    .split("\n")
    .filter(
      (line, at, lines) =>
        !/^[ \t]*(?:#|$)/.test(line) || line.endsWith("\\") || lines[at - 1]?.endsWith("\\"),
    )
    .join("\n");
}
