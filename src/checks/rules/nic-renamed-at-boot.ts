import { hostOf } from "../facts/refusals.js";
import { defineRule, foundOfIssue } from "../findings/rule.js";

/** The code of the readers' issue that this rule reports. It is `about` the NIC if that is certain. */
export const LOST_NAME = "udev/lost-name";

/** NICs that the next boot gives a name which the network files do not use. */
export const nicRenamedAtBoot = defineRule({
  name: "nic-renamed-at-boot",
  title: "The next boot renames a NIC that the files configure",
  explanation:
    "udev applies `.link` files and its rules when a NIC appears. So the host works until its next boot, and then has no address there.",
  check: (input) =>
    input.issues
      .filter(({ code }) => code === LOST_NAME)
      .map((issue) => foundOfIssue(issue, issue.about?.length ? "error" : "warning", hostOf(input, issue))),
});
