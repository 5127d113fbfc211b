import { defineRule } from "../findings/rule.js";

/**
 * @check The manifest of a load balancer's address pool is invalid or is a template, or the snapshot lacks the pools.
 * Their addresses are unknown, so no check covers them, and a plan that changes addresses
 * [says so](verdicts.md#not-read).
 *
 * **Fix:** Correct the manifest, or read the cluster with `pointsman collect`.
 */
export const poolNotRead = defineRule({
  name: "pool-not-read",
  title: "An address pool could not be read",
  explanation:
    "Templates are not rendered, and a variable is filled in only if the files give it exactly one value. The addresses of other pools are not checked.",
  check: ({ issues }) =>
    issues
      .filter(({ notRead }) => notRead?.input === "pools")
      .map(({ code, notRead, message, source, hint }) => ({
        severity: notRead?.isSuperseded || source === null ? "note" : "warning",
        message,
        host: null,
        source,
        evidence: [],
        wayOut: hint,
        ...(!notRead?.isSuperseded && { code }),
      })),
});
