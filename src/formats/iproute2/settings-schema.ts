import { z } from "zod";
import { HOLDER_PROGRAMS, type HostSetting } from "#model/index.js";

/** These appear in commands and files that the operator pastes, so only the characters of a name, URL or link are allowed. */
const word = z.string().regex(/^[\w*[][\w.:*/@[\]-]*$/);

const ip = z.union([z.ipv4(), z.ipv6()]);

const holder = z.strictObject({
  program: z.enum(HOLDER_PROGRAMS),
  address: ip,
  port: z.int().min(1).max(65535),
  link: word.nullable(),
  own: ip,
  peers: z.array(ip),
  replaces: ip.exactOptional(),
  isAutomatic: z.literal(true).exactOptional(),
});

/** What a member was started with, as `owners.json` and plan files have it. */
export const hostSettingSchema: z.ZodType<HostSetting> = z.discriminatedUnion("kind", [
  z.strictObject({
    kind: z.literal("backend"),
    backend: z.enum(["vxlan", "host-gw", "either"]),
    isAgent: z.boolean(),
  }),
  z.strictObject({
    kind: z.literal("endpoint"),
    tlsSans: z.array(word),
    earlySans: z.array(word),
    server: word.nullable(),
    holder: holder.nullable(),
  }),
  z.strictObject({ kind: z.literal("pod-mtu"), bridge: word, mtu: z.int().min(68).max(65535) }),
]);
