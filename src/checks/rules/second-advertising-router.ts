import { quotedAnd } from "#model/text/index.js";
import { type Advertiser, buildAdvertisersOn } from "../facts/advertisers.js";
import { fewLines } from "../findings/evidence.js";
import { type CheckInput, defineRule, type Found } from "../findings/rule.js";

/**
 * @check Several routers send IPv6 router advertisements on one segment. Hosts take addresses, DNS servers and default
 * routes from all of them. The usual cause is an OpenWrt access point: `ignore` only turns off DHCPv4, and `ra hybrid`
 * without a `master` means `server`.
 *
 * The check reads odhcpd's `ra`, networkd's `IPv6SendRA=`, NetworkManager's `shared` and NixOS's `services.radvd`. It
 * also finds routers outside the fleet, by the default routes that hosts have learnt from them. The finding is only a
 * note if all advertisers have the role `router`, since they may be a redundant pair, or if at most one offers a
 * default route (the others have a router lifetime of 0).
 *
 * **Fix:** Turn advertisements off on all but one. On OpenWrt, set `ra` and `dhcpv6` to `disabled`.
 */
export const secondAdvertisingRouter = defineRule({
  name: "second-advertising-router",
  title: "Two routers send IPv6 advertisements on one segment",
  explanation:
    "Hosts take addresses, DNS servers and default routes from every router that advertises. An access point that does so by mistake attracts queries or traffic that it cannot serve.",
  check,
});

function check(input: CheckInput): readonly Found[] {
  const advertisersOn = buildAdvertisersOn(input);
  const segments = [...input.snapshot.hosts.values()].flatMap((host) =>
    [
      ...(input.configurations.get(host.id)?.ipv6Daemons ?? []).filter(({ role }) => role === "advertises"),
      ...(host.ipv6?.routes ?? []).filter(({ protocol }) => protocol === "ra"),
    ].flatMap(({ link }) => (link === null ? [] : [advertisersOn(host, link)])),
  );
  return [...new Set(segments)].filter((all) => all.length > 1).map((all) => describe(input, all));
}

/** Two hosts with the role `router` may be a redundant pair. */
function describe({ fleet }: CheckInput, all: readonly Advertiser[]): Found {
  const stray = all.filter(
    ({ host }) => !fleet?.hosts.some(({ id, role }) => id === host && role === "router"),
  );
  const blamed = stray.findLast(({ host }) => host !== null) ?? stray.at(-1) ?? all.at(-1);
  const names = all.map(({ name }) => name).sort();
  return {
    severity: stray.length > 0 && all.filter(({ isDefault }) => isDefault).length > 1 ? "warning" : "note",
    message: `${quotedAnd(names)} send IPv6 router advertisements on the same segment.`,
    host: blamed?.host ?? null,
    source: blamed?.source ?? null,
    evidence: fewLines(all.map(({ evidence }) => evidence)),
    wayOut:
      "Unless the routers are redundant, turn advertisements off on all but one. On OpenWrt, set `ra` and `dhcpv6` to `disabled`: `hybrid` without a `master` means `server`.",
  };
}
