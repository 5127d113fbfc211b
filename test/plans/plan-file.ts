import { z } from "zod";

const commands = z.array(z.string());
const matrix = z.array(
  z.object({
    from: z.string(),
    to: z.string(),
    during: z.array(z.string()).default([]),
    after: z.array(z.string()),
  }),
);

const caveat = z.object({
  kind: z.string(),
  notCovered: z.string().optional(),
  packets: z
    .object({
      effect: z.enum(["lost", "unsure", "new-source", "interrupted"]),
      hosts: z.array(z.string()),
      sender: z.enum(["host", "pods", "others"]),
      sources: z.array(z.string()).optional(),
      to: z.array(z.string()),
      ports: z.array(z.string()).optional(),
    })
    .array()
    .optional(),
  uses: z.array(z.object({ what: z.string(), place: z.string() })).optional(),
  frames: z
    .array(z.object({ host: z.string(), bridge: z.string(), vlans: z.string().optional() }))
    .optional(),
});

/** The parts of a plan file that the checker reads. It has its own schema because it also checks other checkouts. */
export const planSchema = z.object({
  result: z.enum(["proved", "nothing-to-do"]),
  strategy: z.enum(["live", "rolling-stop", "full-stop"]).nullable(),
  operator: z.string().nullable(),
  clusters: z.array(z.object({ servers: z.array(z.string()), agents: z.array(z.string()) })),
  caveats: z.array(caveat).default([]),
  notCovered: z.array(z.unknown()).optional(),
  gaps: z
    .array(
      z.object({
        kind: z.enum(["open-connections", "interruption"]),
        cause: z.string(),
        hosts: z.array(z.string()),
        addresses: z.array(z.string()),
        phase: z.number().nullable(),
        seconds: z.number().nullable(),
      }),
    )
    .default([]),
  phases: z.array(
    z.object({
      steps: z.array(
        z.object({
          host: z.string(),
          operations: z.array(z.object({ command: z.string() })),
          revert: commands,
        }),
      ),
      expected: matrix,
      expectedIpv6: matrix.optional(),
    }),
  ),
  switchSteps: z
    .array(
      z.object({
        need: z.string(),
        beforePhase: z.number(),
        ports: z.array(z.object({ host: z.string(), link: z.string() })),
        vlan: z.number().optional(),
        probes: z.array(
          z.object({
            host: z.string(),
            link: z.string(),
            to: z.string(),
            isTemporary: z.boolean().optional(),
          }),
        ),
      }),
    )
    .default([]),
  ipv6: z
    .array(
      z.object({
        host: z.string(),
        isSummary: z.boolean().optional(),
        commands,
        revert: commands,
        steps: z.array(z.object({ phase: z.number(), commands, revert: commands })).optional(),
      }),
    )
    .default([]),
});

export type Plan = z.infer<typeof planSchema>;
