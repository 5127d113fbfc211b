import { fails, nearestNames } from "#model/index.js";
import { fewQuoted, quotedAnd, quotedWith } from "#model/text/index.js";

/** Messages for invalid endpoints or packet options. */
export const say = {
  unknownTarget: fails("usage", (name: string, nearest: readonly string[]) => ({
    message: `The destination \`${name}\` is not a known host or an IP address.`,
    hint:
      nearest.length > 0
        ? `Did you mean ${quotedWith(nearest, " or ")}?`
        : "Pass a host name, or an address such as `10.0.0.1`.",
  })),
  noAddress: fails("usage", (name: string, family: string) => ({
    message: `\`${name}\` has no known ${family} address other than loopback${family === "IPv6" ? " or link-local" : ""}.`,
    hint: "Pass an address as the destination.",
  })),
  notAnAddress: fails("usage", (text: string) => ({
    message: `Expected an IP address for \`--to\`, found \`${text}\`.`,
    hint: "Pass an address such as `10.0.0.1`. Repeat `--to` to add more.",
  })),
  mixedFamilies: fails("usage", (address: string) => ({
    message: `\`${address}\` is an IPv4 address, but the other arguments ask for IPv6.`,
    hint: "Run the command once for each family.",
  })),
  severalPackets: fails("usage", () => ({
    message: "`--tcp`, `--udp` and `--size` cannot be used together.",
    hint: "Pass only one of them. `--size` applies to pings only.",
  })),
  portTwice: fails("usage", (destination: string, bare: string) => ({
    message: `\`${destination}\` asks for a TCP port, so \`--tcp\`, \`--udp\` and \`--size\` cannot be used with it.`,
    hint: `Leave out the option, or write the destination as \`${bare}\`.`,
  })),
  notAPort: fails("usage", (protocol: string, text: string) => ({
    message: `Expected a port from 1 to 65535 for \`--${protocol}\`, found \`${text}\`.`,
    hint: "Pass a port number, such as `443`.",
  })),
  unknownSender: fails("usage", (address: string) => ({
    message: `No known host or pod has the address \`${address}\`.`,
    hint: "Pass a host name as the sender, or `pod@HOST` for one of its pods.",
  })),
  sharedAddress: fails("usage", (address: string, hosts: readonly string[]) => ({
    message: `\`${address}\` is ambiguous: it is used on ${quotedAnd(hosts, 6)}.`,
    hint: "Use the host's name instead.",
  })),
  vipOfFiles: (address: string, cluster: string): string =>
    `\`${address}\` is the virtual IP of cluster \`${cluster}\`, and only a snapshot shows which host has it`,
  networkOfFiles: (address: string, what: "Service" | "pod", cluster: string): string =>
    `\`${address}\` is in the ${what} network of cluster \`${cluster}\`, which only a snapshot shows`,
  noPod: fails("usage", (host: string) => ({
    message: `\`${host}\` has no active pod interface, such as \`cni0\` or a routed \`cali\` interface.`,
    hint: "Choose a node that runs a pod, or run `pointsman collect` again.",
  })),
  notASize: fails("usage", (text: string) => ({
    message: `Expected \`full\` or a number of bytes from 28 to 65535 for \`--size\`, found \`${text}\`.`,
    hint: "Pass the IP packet size, such as `1500` (`ping -M do -s 1472`), or `full` for the largest that both ends send.",
  })),
  unknownHost: fails("usage", (name: string, names: readonly string[]) => {
    const nearest = nearestNames(name, names);
    return {
      message: `Unknown host \`${name}\`.`,
      hint:
        nearest.length > 0
          ? `Did you mean ${quotedWith(nearest, " or ")}?`
          : `Use one of ${fewQuoted(names)}. \`pointsman matrix\` lists all hosts and addresses.`,
    };
  }),
} as const;
