import { z } from "zod";
import { changedFile } from "./changed-file-schema.js";

/** A host of the fleet that a plan does not cover. It is in no other part of the plan file. */
export const downHostSchema = z.strictObject({
  host: z.string().min(1),
  ssh: z.string().nullable(),
  /** It was named with `--leave-out`. */
  isLeftOut: z.boolean(),
  /** As its config files set them. */
  addresses: z.array(z.union([z.ipv4(), z.ipv6()])),
  /** The cluster in whose etcd it has a vote; missing if there is none. */
  etcdOf: z.string().exactOptional(),
  /** Its files that differ in the target's config directory. The run does not write them. */
  files: z.array(changedFile),
  /** The paths of its other files that differ, which are not modelled; missing if there are none. */
  guardedFiles: z.array(z.string().min(1)).exactOptional(),
  /** What the simulator finds if it starts with its old files after the change. `unknown`: nothing, but it is not fully modelled. */
  onReturn: z.strictObject({
    result: z.enum(["works", "broken", "unknown"]),
    /** Flows that would work without the change. One entry may represent several similar ones. */
    lost: z.array(z.strictObject({ from: z.string(), to: z.string() })),
    findings: z.array(z.strictObject({ severity: z.string(), rule: z.string(), message: z.string() })),
  }),
});

/** One such host. */
export type DownHost = z.infer<typeof downHostSchema>;
