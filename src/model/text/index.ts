/**
 * Lists, plurals and quoting.
 *
 * For: the pieces that messages and shell commands are made of.
 * Not for: the messages themselves, or colours and wrapping (`output`).
 * Law: text goes in and comes out; nothing here decides anything by it.
 */
export { shellCommand, shellQuote, singleQuote } from "./shell.js";
export {
  capitalize,
  few,
  fewQuoted,
  list,
  plural,
  quoted,
  quotedAnd,
  quotedWith,
  sentence,
  truncate,
} from "./words.js";
