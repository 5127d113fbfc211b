/** What each directory of src/ may import. `.dependency-cruiser.cjs` turns this into rules. */

const PURE = [
  "model",
  "formats",
  "simulate",
  "checks",
  "plan",
  "edit",
  "verdict",
  "monitor",
  "hosts/discover",
];

/** Code in formats/ that config formats share: splitting, editing and re-reading text, parsing commands and firewall rules, masking secrets. */
const SYNTAXES = [
  "yaml",
  "systemd",
  "document",
  "reading",
  "editing",
  "netfilter",
  "commands",
  "secrets",
  "shell",
];

/** What each top-level directory may import besides itself, and the reason for the limit. */
const FOLDERS = {
  model: { to: [], why: "The words of the product know no packet, no file and no host that is reached." },
  formats: { to: ["model"], why: "A dialect says what a file means; others judge what follows from it." },
  simulate: { to: ["model", "formats"], why: "A network follows from texts that somebody else has opened." },
  checks: {
    to: ["model", "simulate/dataplane", "simulate/live"],
    why: "A check reads a snapshot, wherever it came from.",
  },
  plan: { to: ["model", "formats", "simulate", "checks"], why: "A plan follows from two networks alone." },
  edit: {
    to: ["model", "formats", "simulate", "checks", "plan"],
    why: "Edits are found before any is written.",
  },
  verdict: {
    to: ["model", "formats/pins", "simulate", "checks", "plan", "edit"],
    why: "A verdict follows from two networks and the options. It gets files as ports.",
  },
  monitor: {
    to: ["model", "formats", "simulate", "checks", "plan"],
    why: "What is wrong follows from states and readings, whoever took them.",
  },
  disk: { to: ["model"], why: "How a file is written does not depend on what it holds." },
  hosts: {
    to: ["model", "formats", "simulate/dataplane", "disk"],
    why: "Reaching hosts needs nothing of plans.",
  },
  workspace: { to: [...PURE, "disk", "hosts/process"], why: "Files are opened here; no host is asked." },
  apply: { to: [...PURE, "disk", "hosts", "workspace"], why: "A run shows nothing to people." },
  output: { to: [...PURE, "disk", "hosts/collect", "workspace", "apply"], why: "Wording knows no command." },
  commands: {
    to: [...PURE, "disk", "hosts", "workspace", "apply", "output"],
    why: "A command joins all parts.",
  },
};

/** Subdirectories that may import less than their parent. */
const NARROWER = {
  "model/ip": { to: [], why: "Everything stands on addresses and prefixes." },
  "simulate/dataplane": {
    to: ["model"],
    why: "The kernel's rules do not depend on where a snapshot came from.",
  },
  "plan/search": {
    to: ["model"],
    why: "The search gets its proof as a parameter: it cannot vouch for itself.",
  },
  "plan/proof": {
    to: ["model", "simulate/dataplane"],
    why: "The proof must be readable without the search.",
  },
  "hosts/discover": { to: ["model", "formats"], why: "It reads answers; others ask the hosts." },
  "hosts/process": { to: ["model"], why: "How a program is started does not depend on what it is for." },
  "hosts/transport": { to: ["model", "hosts/process"], why: "A session does not know who asks, or why." },
  "apply/engine": {
    to: ["model", "plan/search", "plan/proof", "plan/steps"],
    why: "It gets hosts, clock and disk as ports.",
  },
  "output/results": { to: [...PURE, "apply/engine"], why: "It opens no file and reaches no host." },
  "output/report-page": {
    to: [...PURE, "apply/engine", "output/results"],
    why: "It opens no file and reaches no host.",
  },
  "commands/cli": {
    to: ["commands", "output", "model/text"],
    why: "The program lists the commands and decides nothing.",
  },
};

/** Where each npm package may be used. */
const PACKAGES = {
  yaml: ["formats", "hosts/discover", "plan/review", "output/results"],
  zod: ["formats", "plan/file", "monitor/watch", "workspace", "apply", "output", "commands"],
  "get-east-asian-width": ["model/text"],
  diff: ["output/results", "formats/editing"],
  commander: ["output/terminal", "commands"],
  "jsonc-parser": ["formats/iproute2"],
  "@rgrove/parse-xml": ["formats/firewalld"],
  picomatch: ["formats/reading"],
  "fastest-levenshtein": ["model", "formats/document"],
  "p-limit": ["hosts", "disk"],
};

module.exports = { PURE, SYNTAXES, FOLDERS, NARROWER, PACKAGES };
