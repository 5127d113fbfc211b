import {
  type ConfigurationEditor,
  changedFiles,
  changeEditor,
  type EditedFile,
  overlayOf,
  proposeFiles,
} from "#formats/editing/index.js";
import { baseName } from "#formats/reading/index.js";
import type { ConfigurationTree } from "#model/index.js";
import { listSettings, readSysctlFiles } from "./read.js";

/** The last name wins, and common names such as `k8s.conf` sort after every number. */
const OWN_FILE = "zz-pointsman.conf";

/** Makes sysctls permanent in the copy of a host's /etc. These files hold no addresses, routes or flags. */
export const editSysctls: ConfigurationEditor = changeEditor({
  read: readSysctlFiles,
  writeSysctl: (tree, etc, { key, to }) =>
    proposeFiles(tree, changedFiles(overlayOf(tree, setKey(tree, etc, key, to)))),
  propose: () => [],
  hint: () => "Edit the host's network files.",
});

/** A line that would override our own file is changed where it is. `sysctl --system` reads sysctl.conf last. */
function setKey(tree: ConfigurationTree, etc: string, key: string, value: string): readonly EditedFile[] {
  const lines = listSettings(tree, etc).filter((each) => each.key === key);
  const late = lines.filter(
    ({ source: { file } }) => file === `${etc}/sysctl.conf` || baseName(file) >= OWN_FILE,
  );
  const edited = late.map(({ source, write }) => ({ path: source.file, text: write(value) }));
  if (late.length > 0 && late.at(-1) === lines.at(-1)) return edited;
  const path = `${etc}/sysctl.d/${OWN_FILE}`;
  const old = tree.read(path) ?? "";
  const eol = old.includes("\r\n") ? "\r\n" : "\n";
  return [
    ...edited,
    { path, text: `${old}${old === "" || old.endsWith("\n") ? "" : eol}${key} = ${value}${eol}` },
  ];
}
