import { defineRule } from "../findings/rule.js";

/** A pool whose addresses are unknown, so that the other checks say nothing about it. */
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
