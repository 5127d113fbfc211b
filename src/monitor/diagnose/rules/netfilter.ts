import { logged, said, settingsOf } from "../paste/evidence.js";
import { mayHavePods } from "./forwarding.js";
import { naming } from "./naming.js";
import { captured, given, linesOf, type PasteRule } from "./rule.js";

/** The kernel runs the rules of both backends, but each tool shows only its own. */
export const backendMix: PasteRule = (evidence) => {
  const warned = logged(evidence, /iptables-legacy tables present|is incompatible, use 'nft' tool/);
  const refused = logged(
    evidence,
    /can't initialize ip6?tables table(?!.*Permission denied)/,
    /legacy|\bv1\.[4-6]\./,
  );
  const [legacy = [], nft = []] = [/legacy|\bv1\.[4-6]\.\d/i, /\bnft\b|nf_tables|nftables|xtables-save/i].map(
    (backend) =>
      said(evidence, /ip6?tables|xtables/i, backend).filter(
        ({ text }) =>
          (backend.test(text) && !OFFERED.test(text)) ||
          /^(?:\[\S+ )?(?:-A |[1-9]\d*$|Chain (?:KUBE|cali))/.test(text),
      ),
  );
  const isMixed = legacy.some((line) => !nft.includes(line)) && nft.some((line) => !legacy.includes(line));
  const lines = isMixed ? [...legacy.slice(0, 2), ...nft.slice(0, 2)] : [];
  return [
    ...given(lines, () => ({
      basis: "fault",
      summary:
        "Both `iptables-legacy` and `iptables-nft` (`nf_tables`) are in use. If both have rules on one host, one can drop a packet that the other accepts.",
      lines: [...warned, ...lines, ...refused],
    })),
    ...given(warned, () => ({
      basis: "sign",
      summary:
        "The host has tables that this `iptables-nft` cannot show, of `iptables-legacy` or `nft`. If they have rules, they can drop a packet that it accepts. The warning also appears for empty tables.",
      lines: warned,
    })),
    ...given(refused, () => ({
      basis: "sign",
      summary:
        "`iptables-legacy` cannot load a table. Its kernel module is missing, as on a host that has only `iptables-nft`.",
      lines: refused,
    })),
  ];
};

/** Lines that name a backend without using it: the warning, the choices of `update-alternatives`, modules and kernel options. */
const OFFERED =
  /tables present|(?:auto|manual) mode$|priority \d|CONFIG_|^\w+ \d+ \d+\b|\b(?:[Mm]odule|modprobe)\b/;

/** Without it a reply between two pods of one bridge is not translated back. */
export const bridgeCallOff: PasteRule = (evidence) => {
  const off = [
    ...linesOf(settingsOf(evidence, /bridge-nf-call-iptables$/, /^0$/)),
    ...said(
      evidence,
      /bridge-nf-call-iptables|br[_-]netfilter/,
      /no such file|not (?:set|loaded|exist|found)|disabled|failed to check|no output|nothing|empty/i,
      // The module may be built in, or belong to the host of a container.
      /^(?!.*(?:modprobe|[Ff]ailed to load))/,
    ),
  ];
  const replies = logged(evidence, /reply from unexpected source/);
  // Cilium and Calico route between pods, and have no bridge.
  if (said(evidence, /cilium|calico/i).length > 0 && said(evidence, /cni0|flannel/).length === 0) return [];
  return given([...off, ...replies], () => ({
    basis: off.slice(0, 20).some((line) => mayHavePods(evidence, line)) ? "fault" : "sign",
    summary: `\`net.bridge.bridge-nf-call-iptables\` ${off.length > 0 ? "is" : "may be"} 0, or \`br_netfilter\` is not loaded. A reply between two pods on the same bridge then comes from the pod address${naming("", captured(replies, /source: ([\d.]+)/))} instead of the Service address${naming("", captured(replies, /expected ([\d.]+)/))}.`,
    lines: [...off, ...replies],
  }));
};
