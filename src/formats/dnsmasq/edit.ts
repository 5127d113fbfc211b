import type { ConfigurationEditor } from "#formats/editing/index.js";
import { err, ok } from "#model/index.js";

/** These files hold nothing of the host's own network, so edits go to its other files. */
export const editDnsmasq: ConfigurationEditor = (_tree, path, [edit]) => {
  const message = `Expected a file with the links of the host, found \`${path}\`, which is one of dnsmasq.`;
  const hint = "Name the host's network configuration in the fleet file too.";
  return edit === undefined ? ok([]) : err({ message, hint, source: null });
};
