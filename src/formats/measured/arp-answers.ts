import { z } from "zod";
import { withoutMark } from "#formats/reading/index.js";
import { err, hostId, type Issue, ok, type Result, tryParseJson } from "#model/index.js";
import { formatIp, parseIPv4, parseMac } from "#model/ip/index.js";
import type { ArpAnswers, ArpReplies } from "#model/probes/index.js";
import { say } from "./messages.js";

const program = z.object({
  host: z.string(),
  name: z.string(),
  socket: z.enum(["arp", "all"]).exactOptional(),
  isInPod: z.literal(true).exactOptional(),
  unit: z
    .object({
      name: z.string().regex(/^[\w:.@\\][\w:.@\\-]*$/),
      startsAtBoot: z.boolean(),
      dependents: z.array(z.string()).readonly(),
    })
    .exactOptional(),
});

const replies = z.array(z.object({ observer: z.string(), address: z.string(), macs: z.array(z.string()) }));

type StoredReplies = z.infer<typeof replies>;

/** The stored ARP replies. */
export const arpAnswersSchema = z.object({
  version: z.literal(1),
  heard: replies,
  ofServices: replies.exactOptional(),
  programs: z.array(program),
  kubeVips: z.array(z.object({ host: z.string(), file: z.string(), link: z.string() })).exactOptional(),
});

/** Writes `arp.json`. */
export function renderArpAnswers({ heard, ofServices = [], programs, kubeVips = [] }: ArpAnswers): string {
  const document: z.infer<typeof arpAnswersSchema> = {
    version: 1,
    heard: storeReplies(heard),
    ...(ofServices.length > 0 && { ofServices: storeReplies(ofServices) }),
    programs: [...programs],
    ...(kubeVips.length > 0 && { kubeVips: [...kubeVips] }),
  };
  return `${JSON.stringify(document, null, 1)}\n`;
}

function storeReplies(all: readonly ArpReplies[]): StoredReplies {
  return all.map(({ observer, ip, macs }) => ({ observer, address: formatIp(ip), macs: [...macs] }));
}

/** Reads the text of `arp.json`; `file` is the name used in locations. */
export function parseArpAnswers(text: string, file: string): Result<ArpAnswers, readonly Issue[]> {
  const { data } = arpAnswersSchema.safeParse(tryParseJson(withoutMark(text)));
  const [heard, ofServices] = [data?.heard, data?.ofServices].map((each) => parseReplies(each ?? []));
  if (!data || !heard || !ofServices) return err([say.notAnswers({ file, line: 1, column: 1 })]);
  return ok({
    heard,
    ...(data.ofServices && { ofServices }),
    programs: data.programs.map((each) => ({ ...each, host: hostId(each.host) })),
    ...(data.kubeVips && { kubeVips: data.kubeVips.map((each) => ({ ...each, host: hostId(each.host) })) }),
  });
}

/** null unless all are valid. */
function parseReplies(stored: StoredReplies): readonly ArpReplies[] | null {
  const all = stored.flatMap(({ observer, address, macs: texts }) => {
    const [ip, macs] = [parseIPv4(address), texts.flatMap((each) => parseMac(each) ?? [])];
    return ip === null || macs.length < texts.length ? [] : [{ observer: hostId(observer), ip, macs }];
  });
  return all.length === stored.length ? all : null;
}
