import type { ConfigurationEditor } from "#formats/editing/index.js";
import { err, ok } from "#model/index.js";
import { say } from "./messages.js";

/** These files hold no address, route or MTU of a link. */
export const refuseNetworkEdits: ConfigurationEditor = (_tree, path, [edit]) =>
  edit === undefined ? ok([]) : err(say.noNetwork(path));
