/** Why a neighbour gave no login, in a few words: of what `transport` says, that which was found. */
export function shortReason(why: string): string {
  if (/\bhost key\b/.test(why)) return "nobody knows its host key";
  const found = /, found (?:that )?`?(?:ssh: connect to host \S+ port \d+: )?(.*?)`?\.?$/s.exec(why)?.[1];
  return (found ?? why).replace(/\.$/, "");
}
