/**
 * The syntax of sh(1): a text as commands, words and redirections.
 *
 * For: readers that find shell in a file, and the search for secrets in it.
 * Not for: what a command does (`commands`), or expanding anything.
 * Law: never fails and takes linear time; the first place that sh would read differently is reported.
 */

export {
  type Command,
  type CommandWord,
  isEmptyCommand,
  type Redirection,
  splitCommands,
  type WordPart,
} from "./split-commands.js";
