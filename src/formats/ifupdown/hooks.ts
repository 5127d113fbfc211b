import { baseName, filesIn, startOf, wordSet } from "#formats/reading/index.js";
import type { ConfigurationTree, Issue } from "#model/index.js";
import { say } from "./messages.js";

/** Scripts of Debian's packages: they act on options that are read here, or on no IPv4 route that matters. */
const PACKAGED =
  wordSet(`bridge vlan ifenslave ip ethtool wireless-tools wpasupplicant hostapd openvswitch avahi-autoipd
  avahi-daemon 000resolvconf resolved mountnfs openvpn vde2 uml-utilities`);

/** The scripts of `if-pre-up.d` and `if-up.d` beside an interfaces file that change the network; they are not run here. */
export function checkHooks(tree: ConfigurationTree, folder: string): readonly Issue[] {
  return ["if-pre-up.d", "if-up.d"]
    .flatMap((name) => filesIn(tree, folder + name, /\/[\w-]+$/))
    .filter((file) => !PACKAGED.has(baseName(file)))
    .flatMap((file): readonly Issue[] => {
      const lines = (tree.read(file) ?? "").split("\n").filter((line) => !line.trimStart().startsWith("#"));
      const has = (pattern: RegExp): boolean => lines.some((line) => pattern.test(line));
      const issue = say.hook(startOf(file), file);
      if (
        has(
          /\bip (?:-4 )?[arl]\w{0,6} (?:add|del|rep|set)|\broute (?:add|del)|\bbrctl add|net.ipv4.(?:ip_f|conf)/,
        )
      )
        return [issue];
      return has(/\b(?:iptables|nft|ebtables)\b/) ? [{ ...issue, concerns: "packet-filter" }] : [];
    });
}
