import { hostOf, isDiscouraged } from "../facts/refusals.js";
import { defineRule, foundOfIssue } from "../findings/rule.js";

/** Options that were read in full, and have a better replacement. */
export const discouragedOption = defineRule({
  name: "discouraged-option",
  title: "An option is deprecated or discouraged",
  explanation:
    "The option works and was read, but it has a better replacement. All results include its effect.",
  check: (input) =>
    input.issues.filter(isDiscouraged).map((issue) => foundOfIssue(issue, "warning", hostOf(input, issue))),
});
