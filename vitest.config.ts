import { availableParallelism } from "node:os";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { ProgressReporter } from "./tools/test-reporter.js";

/** Tests that create hosts on this machine and mostly wait for them. Each file has its own namespaces. */
const HOSTS = [
  "first-day",
  "guarded",
  "host-program",
  "incident-lab",
  "init",
  "ipv6",
  "kubeadm",
  "lab-hosts",
  "lab-platforms",
  "observe",
  "openwrt",
  "rehearse",
  "renumber-lab",
  "rollout",
  "rollout-lab",
  "run",
  "sequences",
  "small-home",
  "transport",
  "verify",
].map((folder) => `test/${folder}/**/*.lab.test.ts`);

/** Tests that need a package of the system, such as another shell, or many processes. */
const TOOLS = "{src,test}/**/*.tools.test.ts";

/** Files that take a minute or more. Those that keep the CPUs busy are spread among those that mostly wait. */
const LONG = [
  // It needs a new worker: after the manual's commands, regular expressions overflow their stack on its lines of 5 MB.
  "contract/formats.property.slow.test.ts",
  "repository/docs-commands.slow.test.ts",
  "scenarios/scenarios.slow.test.ts",
  "reworded/reworded.tools.test.ts",
  "repository/release.tools.test.ts",
  "repository/benches.tools.test.ts",
  "lab-operations/operations.lab.test.ts",
  "netfilter/rules.lab.test.ts",
  "lab/mtu.lab.test.ts",
  "rollout-lab/rollout.lab.test.ts",
  "small-home/few-logins.lab.test.ts",
  "openwrt/openwrt.lab.test.ts",
  "host-program/daemons.lab.test.ts",
  "host-program/systemd.lab.test.ts",
  "rollout-lab/rollback.lab.test.ts",
  "host-program/busy-hosts.lab.test.ts",
  "kubeadm/gateway.lab.test.ts",
  "rollout/host-program-contract.lab.test.ts",
  "host-program/races.lab.test.ts",
  "first-day/first-day.lab.test.ts",
  "transport/sessions.lab.test.ts",
  "sequences/short.lab.test.ts",
  "guarded/guarded.lab.test.ts",
  "host-program/subcommands.lab.test.ts",
  "renumber-lab/renumber.lab.test.ts",
  "host-program/nixos.lab.test.ts",
  "first-day/tutorial.lab.test.ts",
  "run/apply.lab.test.ts",
  "transport/ssh.lab.test.ts",
  "small-home/runbook.lab.test.ts",
  "rehearse/rehearse.lab.test.ts",
  "ipv6/ipv6.lab.test.ts",
  "lab-hosts/systemd.lab.test.ts",
  "incident-lab/incident.lab.test.ts",
  "host-program/rolling-back.lab.test.ts",
  "lab-hosts/namespaces.lab.test.ts",
  "run/devices.lab.test.ts",
  "lab-hosts/crash.lab.test.ts",
  "lab-platforms/plan-fits.lab.test.ts",
  "host-program/files.lab.test.ts",
  "renumber-lab/plain-way.lab.test.ts",
];

/** Starts the long files first, since a run lasts until its last file ends. vitest sorts by file size, which does not predict duration. */
class LongFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const long = LONG.flatMap((path) => sorted.filter(({ moduleId }) => moduleId.endsWith(path)));
    return [...new Set([...long, ...sorted])];
  }
}

/** Node.js would parse these certificates at every start. Only npm needs them. */
const WITHOUT_CERTIFICATES = {
  NODE_EXTRA_CA_CERTS: "",
  POINTSMAN_NPM_CA_CERTS: process.env["NODE_EXTRA_CA_CERTS"] ?? "",
};

export default defineConfig({
  test: {
    // Only catches hangs. Speed is measured in bench/, and a busy machine is not a failure.
    testTimeout: 300_000,
    hookTimeout: 300_000,
    expect: { poll: { timeout: 30_000 } },
    // No test replaces a module: files of one worker share what they import.
    isolate: false,
    // tools/typescript.js loads the modules instead.
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: [
      // The planner makes much short-lived garbage, and the other CPUs run tests too.
      "--min-semi-space-size=64",
      "--max-semi-space-size=64",
      "--initial-old-space-size=512",
      "--no-parallel-scavenge",
      // Few tests run long enough to repay it.
      "--no-turbo-inlining",
      // Code that one file has warmed up is needed again many files later.
      "--no-flush-bytecode",
    ],
    reporters: ["minimal", new ProgressReporter()],
    setupFiles: ["test/set-up.mjs"],
    sequence: { sequencer: LongFirst },
    // One more than vitest's default, because its main process mostly waits.
    maxWorkers: availableParallelism(),
    // Few, because each starts its own workers, which import and compile everything again.
    projects: [
      {
        extends: true,
        test: {
          name: "unit",
          env: WITHOUT_CERTIFICATES,
          include: ["{src,test}/**/!(*.lab|*.tools|*.slow|*.campaign).test.ts"],
        },
      },
      {
        extends: true,
        test: {
          name: "slow",
          env: WITHOUT_CERTIFICATES,
          include: ["{src,test}/**/*.slow.test.ts"],
          // vitest does not pass `--exclude` on to projects.
          exclude: process.env["POINTSMAN_EXCLUDE"]?.split(" ") ?? [],
          // CI runs them at a low priority.
          testTimeout: 1_800_000,
          hookTimeout: 1_800_000,
          sequence: { groupOrder: 1 },
        },
      },
      {
        extends: true,
        test: {
          // Tests of tools compute, and tests of the kernel often wait for it, so they run together.
          name: "system",
          env: WITHOUT_CERTIFICATES,
          include: [TOOLS, "test/**/*.lab.test.ts"],
          exclude: HOSTS,
          testTimeout: 600_000,
          disableConsoleIntercept: true,
          maxWorkers: availableParallelism() + 1,
          sequence: { groupOrder: 2 },
        },
      },
      {
        extends: true,
        test: {
          name: "hosts",
          include: HOSTS,
          globalSetup: "test/lab-hosts/make-roots.mjs",
          testTimeout: 600_000,
          hookTimeout: 600_000,
          disableConsoleIntercept: true,
          // A lab's daemons use the CPU for as long as it is up, and more labs at once keep each other up for longer.
          maxWorkers: 3,
          // Node.js would parse these certificates at every start of the program.
          env: { NODE_EXTRA_CA_CERTS: "" },
          // Their rollback timers and timeouts are real. A CI machine may stall for longer than one of them, but hardly twice. Retried
          // tests are listed at the end.
          retry: process.env["CI"] === "true" ? 1 : 0,
          sequence: { groupOrder: 3 },
        },
      },
      {
        extends: true,
        test: {
          // Hundreds of faults on real hosts: `npm run test:campaign -- NAME`, not part of `npm test`.
          name: "campaign",
          include: ["test/**/*.campaign.test.ts"],
          testTimeout: 3_600_000,
          disableConsoleIntercept: true,
          fileParallelism: false,
          sequence: { groupOrder: 4 },
        },
      },
    ],
  },
});
