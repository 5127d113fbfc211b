/** The tools that write packet filters; whatever they do, links, addresses and routes stay as they are. */
const FILTER_COMMAND =
  /^(?:\/\S*\/)?(?:(?:ip6?|eb|arp)tables(?:-legacy|-nft)?(?:-restore)?|nft|ipset)(?:\s[^;&|`$()]*)?$/;

/** Whether a line of shell does nothing but write packet filters. */
export function isFilterCommand(line: string): boolean {
  return FILTER_COMMAND.test(line.trim());
}
