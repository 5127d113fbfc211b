/**
 * The registry of config formats: one line for each directory that reads and edits a format.
 *
 * For: code that reads a host's configuration and knows its format from the fleet file.
 * Not for: the fleet file itself and snapshot directories, which are not host configuration.
 * Law: each reader takes a file tree and a path and never throws; every format that the model names has a reader here.
 */
export { CONFIG_FORMATS } from "./config-formats.js";
