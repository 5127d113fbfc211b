import { z } from "zod";
import { withoutMark } from "#formats/reading/index.js";
import { err, hostId, type Issue, ok, type Result, tryParseJson } from "#model/index.js";
import { formatIp, parseIPv4, parseMac } from "#model/ip/index.js";
import type { ArpAnswers } from "#model/probes/index.js";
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

/** The stored ARP replies. */
export const arpAnswersSchema = z.object({
  version: z.literal(1),
  heard: z.array(z.object({ observer: z.string(), address: z.string(), macs: z.array(z.string()) })),
  programs: z.array(program),
});

/** Writes `arp.json`. */
export function renderArpAnswers({ heard, programs }: ArpAnswers): string {
  const document: z.infer<typeof arpAnswersSchema> = {
    version: 1,
    heard: heard.map(({ observer, ip, macs }) => ({ observer, address: formatIp(ip), macs: [...macs] })),
    programs: [...programs],
  };
  return `${JSON.stringify(document, null, 1)}\n`;
}

/** Reads the text of `arp.json`; `file` is the name used in locations. */
export function parseArpAnswers(text: string, file: string): Result<ArpAnswers, readonly Issue[]> {
  const { data } = arpAnswersSchema.safeParse(tryParseJson(withoutMark(text)));
  const heard = (data?.heard ?? []).flatMap(({ observer, address, macs: texts }) => {
    const [ip, macs] = [parseIPv4(address), texts.flatMap((each) => parseMac(each) ?? [])];
    return ip === null || macs.length < texts.length ? [] : [{ observer: hostId(observer), ip, macs }];
  });
  if (data?.heard.length !== heard.length) return err([say.notAnswers({ file, line: 1, column: 1 })]);
  return ok({ heard, programs: data.programs.map((each) => ({ ...each, host: hostId(each.host) })) });
}
