import { hostOf } from "../facts/refusals.js";
import { defineRule, foundOfIssue } from "../findings/rule.js";

/** The code of the readers' issue that this rule reports. It is `about` the NIC if that is certain. */
export const LOST_NAME = "udev/lost-name";

/**
 * @check A `.link` file or a udev rule gives a NIC another name at the next boot, and the network files still use the
 * present one. The host works until then. This is only a warning if the file chooses the NIC by something that the
 * fleet file does not have, such as its path.
 *
 * **Fix:** Remove the name from that file, or use it in all files, as [`rename`](change-file.md#rename) does. If the
 * initramfs has a copy of the file, rebuild it.
 */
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
