import type { TestUserConfig, ViteUserConfig } from "vitest/config";
import { builtFiles } from "./vitest.config.ts";

const large = (folders: string): string => `${folders}/**/*.large.test.ts`;
/** The gate runs only a sample of these files' series. See model/testing/index.ts. */
const slow = (folders: string): string => `${folders}/**/*.{slow,docker}.test.ts`;
const all = (folders: string): string => `${folders}/**/*.{large,slow,docker}.test.ts`;

/**
 * The parts of `npm run test:release`. A file belongs to the first part whose pattern it matches. Split a
 * part that takes more than 30 minutes on two cores.
 */
const parts: readonly (readonly [name: string, pattern: string])[] = [
  ["published-zab", all("model/zab-published")],
  ["zookeeper-model-large", large("model/zookeeper")],
  ["zookeeper-model", slow("model/zookeeper")],
  ["models-large", large("model")],
  ["models", slow("model")],
  ["walks", all("checkers/models/exploration/search")],
  ["exploration-large", large("checkers/models/exploration")],
  ["exploration", slow("checkers/models/exploration")],
  ["linearizability", all("checkers/histories/linearizability")],
  ["recipes", all("checkers/histories/recipes")],
  ["watches", all("checkers/histories/zookeeper/watches")],
  ["checkers", all("checkers")],
  ["clusters-large", large("clusters")],
  ["clusters", slow("clusters")],
  ["results", all("results")],
  ["check", all("harness/commands/check")],
  ["diagnose", all("harness/commands/diagnose")],
  ["commands", all("harness/commands")],
  ["defects", all("harness/defects")],
  ["documents", all("harness/documents")],
  ["nightly", all("harness/nightly")],
  ["faults", "harness/run/faults.large.test.ts"],
  ["search", "harness/run/search.large.test.ts"],
  ["runs-large", large("harness/run")],
  ["runs", slow("harness/run")],
  ["workloads-large", large("harness/workloads")],
  ["workloads", all("harness/{workloads,programs,traces}")],
  ["harness-large", large("harness")],
  ["harness", slow("harness")],
];

/** What the release series and the soak have in common. */
export const longSeries: TestUserConfig = {
  server: { deps: { external: [/\/dist\//] } },
  expect: { poll: { timeout: 60_000 } },
  testTimeout: 3_600_000,
  hookTimeout: 600_000,
  // See results/page/testing/index.ts. No other failure is repeated.
  retry: { count: 2, condition: /ERR_NETWORK_CHANGED/ },
  maxWorkers: 1,
};

const config: ViteUserConfig = {
  test: {
    ...longSeries,
    env: { ZABCHECK_TEST_SIZE: "full", ZABCHECK_TEST_SEED: "1" },
    setupFiles: ["harness/testing/property-seed.ts"],
    projects: parts.map(([name, pattern], position) => ({
      extends: true,
      mode: "built",
      plugins: [builtFiles("dist")],
      test: { name, include: [pattern], exclude: parts.slice(0, position).map(([, earlier]) => earlier) },
    })),
  },
};

export default config;
