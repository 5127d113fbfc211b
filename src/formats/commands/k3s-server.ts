import { isPlaceholderText, printable } from "#formats/reading/index.js";
import type { Issue, K3sUnread } from "#model/index.js";
import type { K3sValue } from "./k3s-command.js";
import { say } from "./k3s-messages.js";

/**
 * Reports a `server` that k3s refuses: it takes only the scheme `https` (pkg/clientaccess/token.go, setServer). The value counts as not
 * read, which stops the plans that need it or restart the node, and no others.
 */
export function checkK3sServer(setting: Pick<K3sValue, "value" | "source"> | null): {
  readonly issues: readonly Issue[];
  readonly unread: readonly K3sUnread[];
} {
  if (setting === null || /^$|^https:\/\/[^\s/]\S*$/i.test(setting.value) || isPlaceholderText(setting.value))
    return { issues: [], unread: [] };
  const [found, { source }] = [printable(setting.value), setting];
  return {
    issues: [say.badServer(source, found)],
    unread: [
      { flag: "server", why: `k3s refuses \`${found}\`, which is not a URL with \`https://\``, source },
    ],
  };
}
