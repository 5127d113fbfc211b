import type { Issue } from "#model/index.js";
import { isOfNodeLink } from "../facts/cluster-view.js";
import { hostOf } from "../facts/refusals.js";
import { defineRule, type Found, foundOfIssue } from "../findings/rule.js";
import { LOST_NAME } from "./nic-renamed-at-boot.js";

/**
 * @check Part of a file is unreadable (error) or probably a mistake (warning). Other findings only cover what could be
 * read. Debian's stock `source /etc/network/interfaces.d/*` with no matching files is a note.
 *
 * **Fix:** Correct the reported line.
 */
export const unreadableInput = defineRule({
  name: "unreadable-input",
  harm: "breaks",
  title: "A file is invalid or suspicious",
  explanation:
    "Part of the input could not be read, or is probably a mistake. The other findings only cover the part that could be read.",
  check: (input) =>
    input.issues.flatMap((issue): readonly Found[] => {
      if (issue.severity === "unmodelled" || issue.code.startsWith("boot/") || isOfNodeLink(issue)) return [];
      if (issue.code === LOST_NAME) return [];
      return [foundOfIssue(issue, isOfStockLine(issue) ? "note" : issue.severity, hostOf(input, issue))];
    }),
});

/** Debian's stock file sources this directory, which is usually empty, and git does not track empty directories. */
function isOfStockLine({ code, about }: Issue): boolean {
  return code === "ifupdown/source-not-found" && /interfaces\.d(?:\/\*(?:\.cfg)?)?$/.test(about?.[0] ?? "");
}
