import { relative } from "node:path";
import { defineConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import usual from "../../vitest.config.js";

const FILES = (process.env["POINTSMAN_TEST_FILES"] ?? "").split(" ");

class AsGiven extends BaseSequencer {
  override sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const place = ({ moduleId }: TestSpecification): number => FILES.indexOf(relative(".", moduleId));
    return Promise.resolve(files.toSorted((a, b) => place(a) - place(b)));
  }
}

/** The test files of one sandbox, one after the other. */
export default defineConfig({
  test: {
    include: FILES,
    setupFiles: ["test/set-up.mjs", "tools/mutation/record-tests.ts"],
    sequence: { sequencer: AsGiven },
    maxWorkers: 1,
    isolate: false,
    experimental: { viteModuleRunner: false, nodeLoader: false },
    execArgv: usual.test?.execArgv ?? [],
    reporters: ["dot"],
    testTimeout: 600_000,
    hookTimeout: 600_000,
    expect: { poll: { timeout: 30_000 } },
  },
});
