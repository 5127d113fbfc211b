import { findInCommands } from "./in-commands.js";
import { type Certainty, findInScript } from "./in-scripts.js";
import { findGroups, findWithin, type Span } from "./spans.js";

/** The commands that keepalived runs; keepalived.conf(5). */
const COMMAND =
  /(?<![\w/-])(?:\w{0,20}script|notify\w{0,30}|misc_path|quorum_(?:up|down))[ \t]{1,99}(?:"((?:[^"\\\n]|\\.){1,9999})"|'([^'\n]+)'|(\/[^\r\n{}]+))/dg;

/** The site's own script, whose arguments no manual explains. */
const OWN_SCRIPT = /^(?:\/bin\/(?:ba)?sh )?\/(?:etc|opt|root|home|srv|usr\/local)\//;
const STATE = /^(?:master|backup|fault|stop)$/i;

/**
 * Finds the secrets in the commands of keepalived, as in a script. The arguments of the site's own scripts are guessed to be secrets,
 * like those of an unknown program in any other config file.
 */
export function findInKeepalived(line: string, certainty: Certainty): readonly Span[] {
  return findGroups(COMMAND, line).flatMap((span) =>
    findWithin(line, span, (command) => {
      if (certainty === "certain") return findInScript(command, certainty);
      const unknown = OWN_SCRIPT.test(command) ? findInCommands(command) : [];
      return [
        ...findInScript(command, "guessed"),
        ...unknown.filter((each) => !STATE.test(command.slice(...each))),
      ];
    }),
  );
}
