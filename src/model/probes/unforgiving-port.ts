/** Whether a port's number or name is that of SSH or MySQL, whose servers lock out a client that keeps connecting without logging in. */
export function isUnforgivingPort(port: number | string): boolean {
  return /^(?:22|2222|3306|.*(?:ssh|mysql|mariadb).*)$/.test(String(port));
}
