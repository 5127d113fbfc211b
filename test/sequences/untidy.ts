import { diffLines } from "diff";
import { type AddedLine, addLine } from "./add-line.js";
import type { Clients } from "./clients.js";
import type { Consoles } from "./consoles.js";
import { awaitUnit, HOSTS, type HostName, nextHopOf, type SiteFormat } from "./hosts.js";
import { addOption, nameOfOption } from "./options.js";
import { type RuntimeTool, runtimeCommands } from "./runtime-settings.js";
import { changed, differences, type Facts, isDetail, select } from "./state.js";
import type { UntidyStep } from "./steps.js";

/** Something that the generator left on a host. Each fact about it contains `marker`. */
export interface Planted {
  readonly host: HostName;
  readonly marker: string;
}

/** Lines in the host's network file that were never loaded. */
export interface UnloadedLines extends Planted {
  readonly lines: string;
  /** The lines that they replaced. */
  readonly old: string;
  /** `marker` is then the option's name, which only messages have. */
  readonly isOption: boolean;
}

const RESTART: Readonly<Record<SiteFormat, string>> = {
  netplan: "netplan generate && systemctl restart systemd-networkd",
  networkd: "systemctl restart systemd-networkd",
  networkmanager: "systemctl restart NetworkManager",
  ifupdown: "systemctl restart networking",
  // ifupdown2 unplugs the guest, so its hypervisor plugs it in again.
  ifupdown2: "ifreload -a; systemctl restart lab-guests",
  uci: "/etc/init.d/network reload",
  nixos: ":",
};

/** Makes hosts untidy, and remembers how. */
export class Untidiness {
  /** At most one for each host. */
  readonly unloaded = new Map<HostName, UnloadedLines>();
  /** Routes and firewall rules that no file states. Some may be gone since. */
  readonly byHand: Planted[] = [];
  /** The facts that settings at run time have given each host or taken from it, since its last boot. */
  readonly #runtime = new Map<HostName, Facts>();
  /** Hosts on which NetworkManager runs with other settings than its profile has. */
  readonly modified = new Set<HostName>();
  /** Hosts with a file that got more than a comment since the last `init`. */
  readonly edited = new Set<HostName>();
  readonly #consoles: Consoles;
  readonly #clients: Clients;
  #count = 0;

  constructor(consoles: Consoles, clients: Clients) {
    this.#consoles = consoles;
    this.#clients = clients;
  }

  /** Returns what a boot or a restart has changed on the host, which is nothing if earlier jobs were complete. */
  async make({ what, host, option = "", tool = "sysctl", draw = 0 }: UntidyStep): Promise<Facts> {
    const { site, off, running } = this.#consoles;
    if (!(what === "switched-on" ? off.has(host) : running.includes(host))) return [];
    this.#count += 1;
    const number = this.#count % 250;
    switch (what) {
      case "unloaded-lock-out":
        // The operator is in this network, and no such router exists.
        return this.#addUnloaded(host, "10.9.0.64/26", {
          kind: "route",
          to: "10.9.0.64/26",
          via: "10.7.0.99",
        });
      case "unloaded-route": {
        const to = `10.97.${number}.0/24`;
        return this.#addUnloaded(host, to, { kind: "route", to, via: nextHopOf(host, 4) });
      }
      case "unloaded-address":
        return this.#addUnloaded(host, `10.96.${number}.`, {
          kind: "address",
          address: `10.96.${number}.1/24`,
        });
      case "unloaded-option":
        return this.#addUnloaded(host, nameOfOption(option), option);
      case "client-connects":
      case "server-is-used":
        await this.#clients.add({ host, direction: what === "client-connects" ? "in" : "out" });
        return [];
      case "touched-file":
        await site.on(host, `touch ${HOSTS[host].file}`);
        return [];
      case "route-by-hand":
        await site.on(host, `ip route add 10.98.${number}.0/24 via ${nextHopOf(host, 4)}`);
        this.byHand.push({ host, marker: `10.98.${number}.0/24` });
        return [];
      case "runtime-rule":
        await site.on(host, runtimeRule(`by_hand_${number}_`));
        this.byHand.push({ host, marker: `by_hand_${number}_` });
        return [];
      case "runtime-settings":
        return this.#setAtRunTime(host, tool, draw);
      case "edited-file":
        await site.on(host, `sed -i '1i # Checked for ticket ${number}.' ${HOSTS[host].file}`);
        return [];
      case "restarted-daemon":
        return this.#reloading(host, () => site.on(host, RESTART[HOSTS[host].format]));
      case "switched-off":
        // The boot would load the lines, and the lock-out would be the generator's own.
        await this.removeUnloaded(host);
        await this.#consoles.observe([host]);
        await site.switchOff(host);
        off.add(host);
        return [];
      case "switched-on":
        off.delete(host);
        return this.#forgetting(
          host,
          this.#compareAfter(host, () => site.switchOn(host)),
        );
    }
  }

  /** Returns what differs after a reboot, apart from what was made by hand. */
  reboot(host: HostName): Promise<Facts> {
    return this.#forgetting(
      host,
      this.#reloading(host, () => this.#consoles.site.reboot(host)),
    );
  }

  /** Whether a fact is about something that no file states, and that a boot may therefore lose. */
  isByHand(fact: string, host: HostName): boolean {
    const isPlanted = this.byHand.some((planted) => planted.host === host && fact.includes(planted.marker));
    return isPlanted || (this.#runtime.get(host)?.includes(fact) ?? false);
  }

  /** Gives NetworkManager the settings of its profile again. */
  async reapply(host: HostName): Promise<void> {
    await this.#consoles.site.on(host, `nmcli device reapply ${HOSTS[host].link} && sleep 1`);
    await this.#consoles.observe([host]);
    this.modified.delete(host);
  }

  async #setAtRunTime(host: HostName, tool: RuntimeTool, draw: number): Promise<Facts> {
    const factsNow = async (): Promise<Facts> => (await this.#consoles.observe([host])).get(host) ?? [];
    const before = await factsNow();
    // A daemon answers before it has acted.
    const commands = [...runtimeCommands(tool, host, draw, before), "sleep 1"];
    await this.#consoles.site.on(host, commands.join("\n"));
    this.#runtime.set(host, [...(this.#runtime.get(host) ?? []), ...changed(before, await factsNow())]);
    if (tool === "nmcli") this.modified.add(host);
    return [];
  }

  async #forgetting(host: HostName, boot: Promise<Facts>): Promise<Facts> {
    const changes = await boot;
    this.#runtime.delete(host);
    this.modified.delete(host);
    return changes;
  }

  /** Takes a host's unloaded lines out of its file. */
  async removeUnloaded(host: HostName): Promise<void> {
    const planted = this.unloaded.get(host);
    if (planted === undefined) return;
    await this.#consoles.write(host, HOSTS[host].file, await this.#textWithout(planted));
    this.unloaded.delete(host);
    this.edited.add(host);
  }

  async #addUnloaded(host: HostName, marker: string, line: AddedLine | string): Promise<Facts> {
    if (this.unloaded.has(host)) return [];
    const { file } = HOSTS[host];
    const before = await this.#consoles.read(host, file);
    const isOption = typeof line === "string";
    const text = isOption ? addOption(host, before, line) : addLine(host, before, line);
    const parts = diffLines(before, text);
    const index = parts.findIndex((part) => part.added && (isOption || part.value.includes(marker)));
    const [previous, added] = [parts[index - 1], parts[index]];
    if (added === undefined) throw new Error(`No line could be added to ${file} on ${host}:\n${before}`);
    await this.#consoles.write(host, file, text);
    const old = previous?.removed ? previous.value : "";
    this.unloaded.set(host, { host, marker, lines: added.value, old, isOption });
    this.edited.add(host);
    return [];
  }

  async #textWithout({ host, lines, old }: UnloadedLines): Promise<string> {
    return (await this.#consoles.read(host, HOSTS[host].file)).replace(lines, old);
  }

  /** Unloaded lines are out of the file while the host loads it, and back afterwards. */
  async #reloading(host: HostName, act: () => Promise<unknown>): Promise<Facts> {
    const { file } = HOSTS[host];
    const planted = this.unloaded.get(host);
    const whole = planted === undefined ? null : await this.#consoles.read(host, file);
    if (planted !== undefined) await this.#consoles.write(host, file, await this.#textWithout(planted));
    await this.#consoles.observe([host]);
    const changes = await this.#compareAfter(host, act);
    if (whole !== null) await this.#consoles.write(host, file, whole);
    return changes;
  }

  async #compareAfter(host: HostName, act: () => Promise<unknown>): Promise<Facts> {
    const before = select(this.#consoles.known, [host]);
    await act();
    await this.#consoles.site.attempt(host, awaitUnit(host));
    await this.#consoles.observe([host]);
    const isIgnored = (fact: string): boolean =>
      isDetail(fact) || SET_AT_BOOT.test(fact) || this.isByHand(fact, host);
    return this.#consoles.settle((state) => differences(before, state, isIgnored));
  }
}

/** ufw sets the default of this sysctl, which the kernel hands only to links that have no address yet. */
const SET_AT_BOOT = /^sysctl ipv[46]\/conf\/(?!all|default)\S+\/accept_redirects /;

function runtimeRule(table: string): string {
  const chain = "chain input { type filter hook input priority 5; tcp dport 7777 drop; }";
  return `nft 'table inet ${table} { ${chain}; }'`;
}
