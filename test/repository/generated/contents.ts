import { wrap } from "./tagged-entries.js";

/** What each page in `docs/` is for, by part of the manual. */
export const CONTENTS: Readonly<Record<string, Readonly<Record<string, string>>>> = {
  Start: {
    install: "What your machine and your hosts need, and how to install Pointsman.",
    tutorial: "One change on a lab, from `init` to `rollback`.",
    "how-it-works": "The idea behind plans, proofs and rollback timers, and a glossary.",
  },
  Tasks: {
    init: "Write the fleet file with `init`, and save the hosts' state with `collect`.",
    inspect: "Find problems with `check`, `trace`, `matrix` and `verify`.",
    plan: "Describe a change, read its plan, and guard what cannot be proved.",
    review: "Approve a plan, prove it again, review it in CI, and write a report.",
    lab: "Try a change or rehearse a plan on a copy of your network.",
    apply: "Make the change, also for the first time in production, and resume it or roll it back.",
    team: "Change the network through pull requests, and handle drift.",
    recipes: "Change files for everyday jobs, such as routes, DNS, VLANs and IPv6.",
    cluster: "Renumber nodes, add a virtual IP or a second NIC, and change the pod network.",
    watch: "Get alerts on packet loss and drift.",
    diagnose: "Find the cause of an outage, from the hosts or from pasted output.",
    troubleshooting: "What each error means, and what to do next.",
    "lost-quorum": "Bring etcd back after its servers have changed their addresses.",
  },
  Reference: {
    "change-file": "Each key with which you describe a change.",
    fleet: "Each key of `pointsman.yaml`.",
    snapshot: "The files that hold the live state of hosts.",
    formats: "What is read and edited in netplan, networkd, NixOS and other config files.",
    options: "The help of each command.",
    verdicts: "What each verdict and exit code means, and what exit 0 does not promise.",
    objections: "The names that `--accept` takes, and what a run checks first.",
    gaps: "Each way in which a plan may interrupt traffic.",
    checks: "What `check` finds, and how to fix it.",
    faults: "The causes that `diagnose` can name.",
    scripting: "JSON output, the library and environment variables.",
    limits: "What is guaranteed, what is not modelled, and what was never run.",
    measurements: "Each measured figure, with its command and hardware.",
  },
};

const HEAD = `# The manual

If you are new, read the pages under [Start](#start) in order. To read a page or a section in the terminal, pass its
name to \`pointsman docs\`, as in \`pointsman docs tutorial\` or \`pointsman docs exit-codes\`.
`;

const FOOT = `[Security](../SECURITY.md) says what is trusted and what is stored, and the [changelog](../CHANGELOG.md) what to do when
you upgrade. To work on Pointsman, read [Architecture](../ARCHITECTURE.md) and [Contributing](../CONTRIBUTING.md).
`;

/** The table of contents. It has the names by which `pointsman docs` finds the pages. */
export function renderContents(): string {
  const parts = Object.entries(CONTENTS).map(([part, purposes]) => {
    const lines = Object.entries(purposes).map(([page, purpose]) =>
      wrap(`- [${page}](${page}.md): ${purpose}`, 2),
    );
    return `## ${part}\n\n${lines.join("\n")}\n`;
  });
  return [HEAD, ...parts, FOOT].join("\n");
}
