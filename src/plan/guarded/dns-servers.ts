import { type HostId, parseResolvConf, type RequestedFile } from "#model/index.js";
import { type AccountedLines, listDnsServers } from "#plan/review/index.js";

/** Whether a file on a host holds only settings of its resolver. */
export function isResolverFile({ at }: Pick<RequestedFile, "at">): boolean {
  return /^\/etc\/(?:resolv\.conf|systemd\/resolved\.conf(?:\.d\/[^/]+\.conf)?)$/.test(at);
}

/** The DNS servers that a host's new config or resolver files name, and its old ones do not. */
export function findNewDnsServers(
  host: HostId,
  lines: AccountedLines,
  files: readonly RequestedFile[],
): readonly string[] {
  const serversIn = (text: string): readonly string[] =>
    [...parseResolvConf(text).servers, ...(text.match(/^[ \t]*DNS[ \t]*=.*/gm) ?? [])].flatMap(
      listDnsServers,
    );
  const resolvers = files.filter(isResolverFile);
  const known = resolvers.flatMap(({ old }) => serversIn(old ?? ""));
  return [
    ...lines.newDnsServers.flatMap((each) => (each.host === host ? each.address : [])),
    ...resolvers.flatMap(({ text }) => serversIn(text ?? "")).filter((address) => !known.includes(address)),
  ];
}
