import type { IfaceStanza, InterfaceOption, Stanza } from "./document.js";
import { canonicalName, linesOf, optionOf, writeLines } from "./interfaces.js";
import { isIfupdown2Option } from "./options.js";

const OWN_OPTION = /^(?:use|requires|bond-members|point-to-point|forward-ipv[46])$/;

/** Executors that do nothing without options of their own, or that are rewritten here. */
const KNOWN_USE = /^(?:link|static|loopback|dhcp|ipv6-ra|ethtool|wifi|forward|bridge|bond)$/;

/** Whether the stanzas use ifupdown-ng keywords, and none that Debian's ifupdown cannot express. */
export function isOfIfupdownNg(stanzas: readonly Stanza[]): boolean {
  const options = stanzas.flatMap((stanza) => (stanza.kind === "iface" ? stanza.options : []));
  const isBeyond = (option: InterfaceOption): boolean =>
    /^(?:inherit|vrf-member)$/.test(option.name.text) ||
    (isIfupdown2Option(option) && !/^(?:vlan-id|link-type)$/.test(canonicalName(option)));
  return options.some((option) => OWN_OPTION.test(canonicalName(option))) && !options.some(isBeyond);
}

/**
 * Expresses the behaviour of ifupdown-ng 0.11 (interfaces(5), and its executors `static` and `forward`) as stanzas for Debian's
 * ifupdown.
 */
export function rewriteIfupdownNg(stanzas: readonly Stanza[]): readonly Stanza[] {
  const named = new Set(stanzas.flatMap((stanza) => (stanza.kind === "iface" ? stanza.name.text : [])));
  return stanzas.flatMap((stanza): readonly Stanza[] =>
    stanza.kind === "iface" && !/^(?:ppp|tunnel)$/.test(stanza.method ?? "")
      ? rewriteStanza(stanza, named)
      : [stanza],
  );
}

function rewriteStanza(stanza: IfaceStanza, named: ReadonlySet<string>): readonly IfaceStanza[] {
  const uses = linesOf(stanza, "use").map(({ value }) => value.text);
  const isLeased = stanza.method === "dhcp" || uses.includes("dhcp");
  const part = (method: string, options: readonly InterfaceOption[], family = "inet"): IfaceStanza => ({
    ...stanza,
    family,
    method,
    options,
  });
  const rest = stanza.options.flatMap((option) => rewriteOption(option, uses, named));
  const commands = rest.filter(({ name }) => /^(?:post-)?up$/.test(name.text));
  const metric = optionOf(stanza.options, "metric")?.value.text ?? "1";
  const gateways = linesOf(stanza, "gateway").flatMap(({ value }) =>
    writeLines({ up: `ip route add default via ${value.text} metric ${metric} dev $IFACE` }, value),
  );
  return [
    part(
      "manual",
      rest.filter((option) => !commands.includes(option)),
    ),
    ...linesOf(stanza, "address").map((address) =>
      address.value.text.includes(":")
        ? part(
            "static",
            [
              address,
              ...writeLines(
                {
                  autoconf: "-",
                  ...(!address.value.text.includes("/") && {
                    netmask: optionOf(stanza.options, "netmask")?.value.text ?? "64",
                  }),
                },
                address.value,
              ),
            ],
            "inet6",
          )
        : part("static", linesOfAddress(stanza, address)),
    ),
    ...(isLeased ? [part("dhcp", [], stanza.family ?? "inet")] : []),
    ...(uses.includes("ipv6-ra")
      ? [part("auto", writeLines({ "accept-ra": "1" }, stanza.name), "inet6")]
      : []),
    part("manual", [...gateways, ...commands]),
  ];
}

/** An address without a length has that of the netmask, or 24. */
function linesOfAddress({ options }: IfaceStanza, address: InterfaceOption): readonly InterfaceOption[] {
  const { value } = address;
  const netmask = optionOf(options, "netmask")?.value.text ?? "24";
  const peer = (optionOf(options, "point-to-point") ?? optionOf(options, "pointopoint"))?.value.text;
  const lines = {
    broadcast: "-",
    ...(value.text.includes("/") ? {} : { netmask }),
    ...(peer === undefined ? {} : { pointopoint: peer }),
  };
  return [address, ...writeLines(lines, value)];
}

function rewriteOption(
  option: InterfaceOption,
  uses: readonly string[],
  named: ReadonlySet<string>,
): readonly InterfaceOption[] {
  const { value } = option;
  const name = canonicalName(option);
  if (/^(?:address|netmask|gateway|metric|broadcast|pointopoint|point-to-point)$/.test(name)) return [];
  if (/^forward-ipv[46]$/.test(name))
    return writeLines(
      { [name.endsWith("6") ? "ip6-forward" : "ip-forward"]: /^(?:yes|1)$/.test(value.text) ? "1" : "0" },
      value,
    );
  if (name === "use" && value.text === "bridge") return writeLines({ "bridge-ports": "none" }, value);
  if (name === "use") return KNOWN_USE.test(value.text) ? [] : [option];
  return /^(?:requires|bridge-ports|bond-(?:members|slaves))$/.test(name)
    ? rewriteLower(option, uses, named)
    : [option];
}

/** An interface's required links come up before it, and become its ports if it is a bridge or bond. */
function rewriteLower(
  option: InterfaceOption,
  uses: readonly string[],
  named: ReadonlySet<string>,
): readonly InterfaceOption[] {
  const { value } = option;
  const name = canonicalName(option);
  const isBond = name.startsWith("bond") || uses.includes("bond");
  const isBridge = name === "bridge-ports" || uses.includes("bridge");
  const lower = value.text.split(/\s+/).filter((link) => link !== "none");
  return [
    ...lower.flatMap((link) =>
      writeLines({ "pre-up": named.has(link) ? `ifup ${link}` : `ip link set ${link} up` }, value),
    ),
    ...(isBond || isBridge
      ? writeLines({ [isBond ? "bond-slaves" : "bridge-ports"]: value.text }, value)
      : []),
  ];
}
