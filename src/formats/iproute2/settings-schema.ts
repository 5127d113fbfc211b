import { z } from "zod";
import { HOLDER_PROGRAMS, type HostSetting } from "#model/index.js";

/** These appear in commands and files that the operator pastes, so only the characters of a name, URL or link are allowed. */
const word = z.string().regex(/^[\w*[][\w.:*/@[\]-]*$/);

const holder = z.strictObject({
  program: z.enum(HOLDER_PROGRAMS),
  address: z.ipv4(),
  port: z.int().min(1).max(65535),
  link: word.nullable(),
  own: z.ipv4(),
  peers: z.array(z.ipv4()),
  replaces: z.ipv4().exactOptional(),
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
