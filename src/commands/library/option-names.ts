const NIX = ["nix", "noNix"];
const SOURCE = ["snapshot", "fleet", "tree", ...NIX];
const OUTPUT = ["json", "format", "output"];
const REACH = ["sshConfig", "acceptNewHostKeys", "lab", "out"];
/** `port` is not an option, but the name that results use for the value of `tcp` or `udp`. */
const PACKETS = ["tcp", "udp", "size", "port", "ipv6"];
const ENDS = ["fleet", "from", "to", "toFleet", "ownFleets", "change", "snapshot", "toSnapshot"];
const CHOICES = ["strategy", "helpers", "guarded", "accept", "load", "leaveOut"];
const REFRESH = ["refresh", "noRefresh", "sshConfig", "lab"];
const EXIT_CODE = ["strict", "allowGuarded", "detailedExitcode"];

/** Each command's options, as a program would spell them. */
export const OPTIONS = {
  check: [...SOURCE, ...REFRESH, ...OUTPUT, "verbose"],
  trace: [...SOURCE, ...PACKETS, ...OUTPUT],
  matrix: [...SOURCE, "to", ...PACKETS, ...OUTPUT],
  edit: ["fleet", "from", "snapshot", "change", "diff", "write", "rulesOnly", "json", "output", ...NIX],
  plan: [
    ...ENDS,
    ...CHOICES,
    ...REFRESH,
    "measure",
    "state",
    ...EXIT_CODE,
    "verbose",
    "json",
    "output",
    "runbook",
    "witnessScript",
    ...NIX,
  ],
  diagnose: [...SOURCE, ...REACH, "pinArp", "fixOut", "wayOut", ...OUTPUT],
  collect: ["fleet", ...REACH, "measure", "json", ...NIX],
  verify: [...SOURCE, "hosts", "tcp", "noTcp", ...REACH, ...OUTPUT],
} as const;
