import { grouped } from "#model/index.js";
import { formatPrefix } from "#model/ip/index.js";
import { fewQuoted } from "#model/text/index.js";
import type { InternetUse } from "#plan/uses/index.js";
import { isInClass } from "./class-extent.js";
import { hasPort } from "./closed-listeners.js";
import { isCertainLoss } from "./describe-losses.js";
import type { Harmed, JudgedChange } from "./judge.js";
import { isInternet } from "./negligible.js";
import type { PacketLoss } from "./packet-class.js";
import { explainHarm } from "./word-harms.js";

/**
 * Whether a host, or a subnet with DHCP clients, certainly loses the internet. The planner protects that of the hosts, but only under the
 * present rules. A loss has the name of the host that changes.
 *
 * @accept `lost-internet:HOST`: This host cuts other hosts, or a subnet with DHCP clients, off from the internet.
 */
export function judgeInternet({ losses, listRuled }: JudgedChange): (use: InternetUse) => readonly Harmed[] {
  const lost = losses.filter(
    (loss) =>
      (loss.use ?? loss.allowedBy) === null &&
      losesHttps(loss) &&
      isCertainLoss(loss) &&
      isInternet(loss.to, loss),
  );
  const ruled = (lost.length > 0 && listRuled?.()) || [];
  const blamed = lost.flatMap((loss) =>
    loss.hosts
      .flatMap((host) => (loss.from !== null || ruled.includes(host) ? host : ruled))
      .map((culprit) => ({ loss, culprit })),
  );
  const isOf = ({ host, client }: InternetUse, { from, hosts }: PacketLoss): boolean =>
    client === undefined
      ? from === null && hosts.includes(host)
      : from?.kind === "others" && isInClass(from, client);
  return (use) =>
    grouped(
      blamed.filter(({ loss }) => isOf(use, loss)),
      ({ culprit }) => culprit,
    ).map(([{ loss, culprit }]) => {
      const alike = blamed.filter((each) => each.culprit === culprit && each.loss.from === null);
      const victims = fewQuoted(
        loss.from?.networks.map(formatPrefix) ?? [...new Set(alike.flatMap((each) => each.loss.hosts))],
      );
      return {
        name: `lost-internet:${culprit}`,
        effect: "cuts-off",
        what: `${victims} from the internet`,
        why: `The change cuts ${victims} off from the internet: ${explainHarm(loss.harm)}.`,
        at: { place: ruled.includes(culprit) ? "firewall" : "routes", hosts: [culprit] },
      };
    });
}

/** A firewall may let pings pass, and nothing else. */
function losesHttps({ ports }: PacketLoss): boolean {
  return ports?.some((each) => hasPort(each, { protocol: "tcp", number: 443 })) ?? true;
}
