/** What each folder of src/ may import. `.dependency-cruiser.cjs` makes rules of it. */

const PURE = [
  ...["ip", "model", "formats", "dataplane", "checks", "plan", "prove", "verify", "discover", "live"],
  ...["derive", "planning", "plan-file", "review", "rule-changes", "pins", "change", "diagnose"],
  "watch",
];
const REACHING = ["workspace", "rollout", "probe", "transport", "lab", "collect", "process"];

/** Folders of formats/ that dialects share: they split a text, splice it and read it again, or read commands and the rules of packet filters, or mask secrets. */
const SYNTAXES = ["yaml", "systemd", "document", "reading", "editing", "netfilter", "commands", "secrets"];

/** What each folder of src/ may import besides itself, and why no more. */
const ARROWS = {
  ip: { to: [], why: "Addresses and prefixes are the ground that everything stands on." },
  model: {
    to: ["ip"],
    why: "The words of the product know no behaviour of a packet, a file or a host that is reached.",
  },
  formats: {
    to: ["ip", "model"],
    why: "A dialect says what a file means; what follows from it is for others to judge.",
  },
  dataplane: { to: ["ip", "model"], why: "The kernel's rules do not depend on where a snapshot came from." },
  checks: {
    to: ["ip", "model", "dataplane"],
    why: "A rule reads snapshots and walks, whatever dialect or plan they belong to.",
  },
  plan: {
    to: ["ip", "model", "checks"],
    why: "The search gets its proof as a parameter, so that it cannot vouch for itself.",
  },
  prove: {
    to: ["ip", "model", "dataplane"],
    why: "The reason to trust the product must be readable alone, without the search.",
  },
  live: {
    to: ["ip", "model", "plan"],
    why: "Live state is found and joined with what files say; what a file or a packet means was decided before.",
  },
  derive: {
    to: ["ip", "model", "formats", "dataplane", "plan", "live"],
    why: "A network follows from texts and states that somebody else has opened.",
  },
  planning: {
    to: ["ip", "model", "formats", "dataplane", "checks", "plan", "prove", "derive"],
    why: "The search and the proof meet here and nowhere below; how a plan is stored does not matter to them.",
  },
  "plan-file": {
    to: ["ip", "model", "formats", "dataplane", "plan", "prove", "derive", "planning"],
    why: "A plan file is proved again by the same proof that made it.",
  },
  review: {
    to: ["ip", "model", "formats", "dataplane", "checks", "plan", "derive", "planning", "plan-file"],
    why: "Advice and caveats speak about a plan; they have no part in its proof.",
  },
  "rule-changes": {
    to: ["ip", "model", "formats", "dataplane", "checks", "derive", "planning", "plan-file", "review"],
    why: "Rules are judged between two networks, whether a change file made the second one or not.",
  },
  pins: {
    to: ["ip", "model", "formats", "derive", "planning", "plan-file", "review", "rule-changes"],
    why: "What else names an address is said of a finished plan; somebody else has looked for it.",
  },
  change: {
    to: ["ip", "model", "formats", "derive", "rule-changes"],
    why: "Edits say what the target is; the way there is planned afterwards.",
  },
  diagnose: {
    to: ["ip", "model", "formats", "dataplane", "checks", "live", "derive", "planning", "review"],
    why: "Hypotheses are walked, and ways out are checked and planned.",
  },
  watch: {
    to: ["ip", "model", "derive", "verify"],
    why: "What to ask and what alarms follows from states and readings, whoever took them and when.",
  },
  process: {
    to: ["model"],
    why: "How a program is started and ended does not depend on what it is for.",
  },
  workspace: {
    to: ["model", "process", "formats", "live", "derive", "plan-file", "pins", "change", "diagnose"],
    why: "Files are opened here and understood below; no host is asked.",
  },
  rollout: {
    to: ["model", "plan", "prove"],
    why: "The state machine owns the ports that it needs; who implements them is not its business.",
  },
  verify: {
    to: ["ip", "model", "dataplane"],
    why: "What is expected and what differs follows from a network and from readings, whoever took them.",
  },
  probe: {
    to: ["ip", "model", "dataplane", "process"],
    why: "Expected against observed needs the expectation and nothing of how a change is made.",
  },
  transport: {
    to: ["model", "process"],
    why: "A session runs commands on a host, and does not know who asks or why.",
  },
  lab: {
    to: ["ip", "model", "formats", "transport", "process"],
    why: "A twin is built from commands and files as the formats write them, and reached like a fleet; what it is to be was decided before.",
  },
  discover: {
    to: ["ip", "model", "formats"],
    why: "What hosts say becomes a fleet and its file; how they are reached, and where files go, is for others.",
  },
  collect: {
    to: ["ip", "model", "formats", "discover", "probe", "rollout", "transport", "lab"],
    why: "Reading hosts needs a way to them, and nothing of plans.",
  },
  run: {
    to: [...PURE, ...REACHING],
    why: "It gives the rollout its program and its ports, and shows nothing to people.",
  },
  report: {
    to: [...PURE, "rollout"],
    why: "A writer shows results; it opens no file and reaches no host.",
  },
  page: {
    to: [...PURE, "rollout", "report"],
    why: "A page tells what other verbs have found, in their words; it opens no file and reaches no host.",
  },
  terminal: {
    to: ["model", "dataplane", "workspace", "rollout", "collect", "run", "report"],
    why: "What all commands share knows none of them.",
  },
  app: {
    to: [...PURE, ...REACHING, "run", "report", "page", "terminal"],
    why: "A verb joins all parts.",
  },
  cli: {
    to: ["app", "report", "terminal"],
    why: "The program lists the verbs and decides nothing.",
  },
};

/** Which npm packages a folder may use: those not named here stay out of it. */
const PACKAGES = {
  formats: ["yaml", "zod"],
  discover: ["yaml"],
  rollout: ["zod"],
  "plan-file": ["zod"],
  review: ["yaml"],
  run: ["zod"],
  watch: ["zod"],
  terminal: ["commander"],
  app: ["commander", "zod"],
  report: ["diff", "yaml", "zod"],
  page: ["zod"],
  cli: ["commander"],
};

module.exports = { PURE, SYNTAXES, ARROWS, PACKAGES };
