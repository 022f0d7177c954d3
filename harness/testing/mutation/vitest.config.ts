import type { ViteUserConfig } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";
import { builtFiles } from "../../../vitest.config.ts";

/** `npm run test:mutation` names the quickest files first. */
class AsNamed extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => process.argv.indexOf(moduleId);
    return files.toSorted((one, other) => rank(one) - rank(other));
  }
}

const config: ViteUserConfig = {
  plugins: [builtFiles("dist-mutants")],
  test: {
    include: ["checkers/**/*.test.ts"],
    server: { deps: { external: [/\/dist-mutants\//] } },
    setupFiles: ["harness/testing/property-seed.ts"],
    runner: "harness/testing/mutation/runner.ts",
    // The runner has its own limits.
    testTimeout: 0,
    hookTimeout: 0,
    pool: "threads",
    maxWorkers: 1,
    isolate: false,
    bail: 1,
    reporters: ["dot"],
    sequence: { sequencer: AsNamed },
  },
};

export default config;
