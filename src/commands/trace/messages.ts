import { fails, nearestNames } from "#model/index.js";
import { quotedWith } from "#model/text/index.js";

/** What is wrong with the ends or the packet that somebody asks about. */
export const say = {
  unknownTarget: fails("usage", (name: string, nearest: readonly string[]) => ({
    message: `Expected a host or an IPv4 address as the destination, found \`${name}\`.`,
    hint:
      nearest.length > 0
        ? `Did you mean ${quotedWith(nearest, " or ")}?`
        : "Write an address as `10.0.0.1`, or the name of a host as the fleet has it.",
  })),
  noAddress: fails("usage", (name: string) => ({
    message: `Expected an address of host \`${name}\` as the destination, found none besides 127.0.0.0/8.`,
    hint: "Name a destination address instead of the host.",
  })),
  notAnAddress: fails("usage", (text: string) => ({
    message: `Expected an IPv4 address for \`--to\`, found \`${text}\`.`,
    hint: "Write it as four numbers, such as `10.0.0.1`; repeat `--to` for more.",
  })),
  severalPackets: fails("usage", () => ({
    message: "Expected one of `--tcp`, `--udp` and `--size`, found several.",
    hint: "Ask for one kind of packet at a time; only an echo can have a size.",
  })),
  notAPort: fails("usage", (protocol: string, text: string) => ({
    message: `Expected a port from 1 to 65535 for \`--${protocol}\`, found \`${text}\`.`,
    hint: "Write its number, such as `443`.",
  })),
  notAPod: fails("usage", (address: string, isOfSeveral: boolean) => ({
    message: `Expected a host or the address of a pod as the sender, found \`${address}\`, which is behind ${isOfSeveral ? "several hosts" : "no host's links to pods"}.`,
    hint: "Write the name of a host, or `pod@HOST` for a pod of it.",
  })),
  vipOfFiles: (address: string, cluster: string): string =>
    `\`${address}\` is the virtual address of \`${cluster}\`, and only live state says who holds it`,
  noPod: fails("usage", (host: string) => ({
    message: `Expected a link to pods on \`${host}\`, such as \`cni0\` or a \`cali\` link with its route, found none that is up.`,
    hint: "Name a node that runs a pod, or collect its state again.",
  })),
  notASize: fails("usage", (text: string) => ({
    message: `Expected \`full\` or a number of bytes from 28 to 65535 for \`--size\`, found \`${text}\`.`,
    hint: "Write the length of the IP packet, such as `1500` (`ping -M do -s 1472`), or `full` for what both ends send.",
  })),
  unknownHost: fails("usage", (name: string, names: readonly string[]) => {
    const nearest = nearestNames(name, names);
    return {
      message: `Expected one of the ${names.length} hosts, found \`${name}\`.`,
      hint:
        nearest.length > 0
          ? `Did you mean ${quotedWith(nearest, " or ")}?`
          : "Run `pointsman matrix` to see the names of all hosts.",
    };
  }),
} as const;
