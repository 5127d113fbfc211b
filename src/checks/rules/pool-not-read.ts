import { defineRule } from "../findings/rule.js";

/** A pool whose addresses are unknown, so that the other checks say nothing about it. */
export const poolNotRead = defineRule({
  name: "pool-not-read",
  title: "An address pool could not be read",
  explanation:
    "Templates are not rendered, and a variable is filled in only if the files give it exactly one value. The addresses of other pools are not checked.",
  check: ({ balancers }) =>
    (balancers?.unread ?? []).map(({ why, source }) => ({
      severity: balancers?.isCollected ? "note" : "warning",
      message: `An address pool was not checked: ${why}.`,
      host: null,
      source,
      evidence: [],
      wayOut:
        "Correct the manifest. If it is a template, run `pointsman collect` to read the pool from the cluster.",
    })),
});
