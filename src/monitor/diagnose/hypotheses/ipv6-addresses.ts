import type { PlacedAddress } from "#checks/index.js";
import {
  addressText,
  DEFAULT_MTU,
  type Host,
  type LinkName,
  linkOf,
  linkSysctl,
  linkSysctlKey,
  type Operation,
} from "#model/index.js";
import { formatIp, IPV6 } from "#model/ip/index.js";
import { shellCommand } from "#model/text/index.js";
import type { SceneFact } from "../scene/fact.js";
import { dependsOn } from "../scene/flows.js";
import { isRead, type Scene } from "../scene/scene.js";
import { type Hypothesis, some } from "./hypothesis.js";

/** Addresses that a host cannot use, because duplicate address detection found another holder. The kernel does not try again. */
export function findFailedAddresses({ files }: Scene, lan: readonly PlacedAddress[]): readonly Hypothesis[] {
  return lan
    .filter(({ address }) => address.dad === "failed")
    .map((placed) => {
      const { host, address } = placed;
      const others = lan.filter((each) => each.address.ip === address.ip && each.host !== host);
      const isStated = (each: PlacedAddress): boolean | undefined =>
        files.get(each.host.id)?.addresses.some(({ ip }) => ip === address.ip);
      const isItsOwn =
        !address.origin &&
        isStated(placed) &&
        others.every((each) => isRead(each.host) && isStated(each) === false);
      const commands = [
        ...others.map((each) => command("del", each)),
        command("del", placed),
        command("add", placed),
      ];
      const holder = others.length === 0 ? "another machine" : some(others.map((each) => each.host.id));
      return {
        class: "duplicate-address",
        hosts: [...others, placed].map((each) => each.host.id),
        runOn: [host.id],
        standing: "fault",
        summary: `\`${host.id}\` cannot use ${addressText(address)}, because ${holder} had it first.`,
        evidence: [placed, ...others].map(
          (each): SceneFact => [
            each.host.id,
            "ip address",
            `${addressText(each.address)}${each.address.dad === "failed" ? " dadfailed" : ""}`,
          ],
        ),
        rival: "A loop or a Wi-Fi bridge sent the host's own probe back to it.",
        decide: [
          shellCommand(["ndisc6", "-m", formatIp(address.ip), address.link]),
          "a reply from the other holder",
        ],
        mayLose: (flow) => dependsOn(flow, placed),
        ...(isItsOwn && {
          manual: { summary: "Once no other machine has the address, add it again.", commands },
        }),
      };
    });
}

function command(verb: "add" | "del", { host, address: { ip, length, link } }: PlacedAddress) {
  return { host: host.id, command: shellCommand(["ip", "-6", "addr", verb, `${ip}/${length}`, "dev", link]) };
}

/** Why a link can have no IPv6 address, and the operation that ends that. */
export interface SwitchedOff {
  readonly why: string;
  readonly fact: SceneFact;
  readonly operation: Operation;
}

/** null if the link can have addresses in the family of this view. */
export function findSwitchedOff({ files }: Scene, host: Host, link: LinkName): SwitchedOff | null {
  if (!host.isIpv6View) return null;
  const [mtu = DEFAULT_MTU, stated = DEFAULT_MTU] = [host, files.get(host.id)].map(
    (own) => own && linkOf(own, link)?.mtu,
  );
  if (mtu < IPV6.minMtu)
    return {
      why: `Its MTU is below ${IPV6.minMtu}, which turns IPv6 off.`,
      fact: [host.id, "ip link", `${link} mtu ${mtu}`],
      operation: { kind: "link-mtu", link, mtu: stated },
    };
  if (linkSysctl(host.sysctls, link, "disable_ipv6") === 0) return null;
  const key = linkSysctlKey(link, "disable_ipv6");
  return {
    why: "IPv6 is disabled on it.",
    fact: [host.id, "sysctl", `${IPV6.sysctlPrefix}${key} = 1`],
    operation: { kind: "sysctl", key, value: 0 },
  };
}
