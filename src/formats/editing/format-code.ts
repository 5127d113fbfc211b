import type { StatementParser } from "#formats/reading/index.js";
import type { ConfigurationTree, HostConfiguration } from "#model/index.js";
import type { ConfigurationEditor } from "./edit.js";
import type { LinkWriter } from "./link-edit.js";

/** The code of one config format. `FORMAT_FACTS` in `model` says what its platform does with the files. */
export interface FormatCode {
  /** Reads one config file or directory of a host and returns its effect on a cold boot; never throws. */
  readonly read: (tree: ConfigurationTree, path: string) => HostConfiguration;
  readonly edit: ConfigurationEditor;
  /** Splits a file for the comparison of changed lines. */
  readonly statements: StatementParser;
  /** Missing if its VLANs, bonds and bridges cannot be edited. */
  readonly writeLinks?: LinkWriter;
}
