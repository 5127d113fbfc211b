/**
 * Whether a port's number or name is that of a server that a probe would upset. SSH and MySQL lock out a client that keeps connecting
 * without logging in. BGP takes a neighbour's second connection for its restart, and ends the session (RFC 4724, section 4.2).
 */
export function isUnforgivingPort(port: number | string): boolean {
  return /^(?:22|179|2222|3306|bgp|.*(?:ssh|mysql|mariadb).*)$/.test(String(port));
}
