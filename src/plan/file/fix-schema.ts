import { z } from "zod";

const name = z.string().min(1);

/** What `diagnose` adds to a plan. Such a plan starts from a broken network. */
export const fixSchema = z.strictObject({
  causes: z.array(z.strictObject({ class: name, title: name, hosts: z.array(name) })).min(1),
  /** The probes that fail now and must pass afterwards. `to` is an address, `ADDRESS:PORT` or `ADDRESS with N bytes`. */
  restores: z.array(z.strictObject({ from: name, to: name })),
  /** The units that its guarded steps stop. Each needs consent of its own. */
  stops: z.array(z.strictObject({ host: name, unit: name, startsAtBoot: z.boolean() })),
});

/** What a plan promises in order to end an outage. */
export type PlanFix = z.infer<typeof fixSchema>;

/** Whether a plan fixes a diagnosed cause on all of these hosts. */
export function isFixedBy(
  { fix }: { readonly fix?: PlanFix | undefined },
  cause: { readonly class: string; readonly hosts: readonly string[] },
): boolean {
  return (fix?.causes ?? []).some(
    (fixed) => fixed.class === cause.class && cause.hosts.every((host) => fixed.hosts.includes(host)),
  );
}
