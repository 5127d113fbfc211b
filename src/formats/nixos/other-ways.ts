import {
  child,
  children,
  type NixFact,
  oneOrMore,
  optionOf,
  readBoolean,
  readText,
  report,
  withoutReports,
} from "./fact.js";
import { addressesOf, interfacesOf } from "./interface-facts.js";
import { say } from "./messages.js";

/** The paths under `/etc` from which daemons read link configuration. */
const NETWORK_FILE = /^(?:\/(?:etc|run)\/)?(?:systemd\/network|NetworkManager\/system-connections)\//;
/** The commands that change IPv4 addresses, routes or rules in the namespace that they run in. */
const CHANGES = [
  /(?:^|[\s/;])ip\s+(?:-4\s+)?(?:a|addr|address|r|ro|route|ru|rule)\s+(?:add|append|replace|change|del|delete|flush)\b/,
  /(?:^\s*|[/;] ?)route\s+(?:add|del)\s+(?:-net|-host|default)\b/,
  /(?:^|[\s/;])wg-quick\s+up\b/,
];
const SCRIPTS = [
  ["script"],
  ["preStart"],
  ["postStart"],
  ["serviceConfig", "ExecStart"],
  ["serviceConfig", "ExecStartPost"],
];

/** Daemons that set addresses or routes from settings of their own. */
const DAEMONS =
  `networking.netplan networking.connman services.connman services.babeld services.bird services.bird2
  services.frr.bgpd services.frr.bgp services.frr.ospfd services.frr.ospf`.split(/\s+/);

/**
 * Reports network configuration that bypasses the network options: files installed for a daemon, other daemons, and services that run
 * `ip`, `route` or `wg-quick`.
 */
export function reportOtherWays(root: NixFact): void {
  const quiet = withoutReports(root);
  reportDaemons(root, quiet);
  for (const group of ["environment.etc", "sops.templates", "sops.secrets", "age.secrets"]) {
    for (const [name, file] of children(child(quiet, ...group.split(".")))) {
      const path = readText(child(file, "path") ?? child(file, "target")) ?? name;
      if (NETWORK_FILE.test(path) && /\.(?:network|netdev|link|conf|nmconnection)$/.test(path))
        report(root, say.otherWay(file.source, optionOf(file), `writes \`${path}\``));
    }
  }
  for (const [, service] of children(child(quiet, "systemd", "services"))) {
    const script = runsOnHost(service) ? findChange(service) : undefined;
    if (script !== undefined)
      report(root, say.otherWay(script.source, optionOf(script), "changes addresses or routes"));
  }
}

function reportDaemons(root: NixFact, quiet: NixFact): void {
  const enabled = (group: string): NixFact | null => {
    const enable = child(quiet, ...group.split("."), "enable");
    return readBoolean(enable) === true ? enable : null;
  };
  const cloud = enabled("services.cloud-init") && enabled("services.cloud-init.network");
  for (const enable of [cloud, ...DAEMONS.map(enabled)])
    if (enable !== null)
      report(root, say.otherWay(enable.source, optionOf(enable), "sets its own addresses or routes"));
  const firewalld = enabled("services.firewalld");
  if (firewalld !== null) report(root, say.filter(firewalld.source, optionOf(firewalld)));
}

/**
 * nixos/modules/hardware/facter/networking enables DHCP on each port in its report, unless overridden. This is reported if it differs
 * from the default: without `networking.useDHCP`, and alongside static addresses.
 */
export function reportFacter(root: NixFact): void {
  const quiet = withoutReports(root);
  const facter = child(quiet, "hardware", "facter");
  const used = child(facter, "reportPath") ?? child(facter, "report");
  if (used === null || readBoolean(child(facter, "detected", "dhcp", "enable")) === false) return;
  const networking = child(quiet, "networking");
  const links = [...interfacesOf(networking).values()];
  const isBeside = links.some((link) => addressesOf(link).length > 0 && child(link, "useDHCP") === null);
  if (isBeside || readBoolean(child(networking, "useDHCP")) === false)
    report(
      root,
      say.otherWay(used.source, optionOf(used), "enables DHCP on the interfaces in its hardware report"),
    );
}

function runsOnHost(service: NixFact): boolean {
  const isWanted = (child(service, "wantedBy") ?? child(service, "requiredBy")) !== null;
  const isApart = child(service, "serviceConfig", "NetworkNamespacePath") !== null;
  return isWanted && !isApart && readBoolean(child(service, "enable")) !== false;
}

function findChange(service: NixFact): NixFact | undefined {
  return SCRIPTS.flatMap((path) => oneOrMore(child(service, ...path))).find(
    ({ value }) =>
      value.kind === "string" &&
      value.text
        .split("\n")
        .some((line) => CHANGES.some((change) => change.test(line)) && !/^\s*#|\bnetns\b/.test(line)),
  );
}
