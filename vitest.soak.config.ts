import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import type { ViteUserConfig } from "vitest/config";
import { builtFiles } from "./vitest.config.ts";
import { longSeries } from "./vitest.release.config.ts";

const root = import.meta.dirname;
const testFiles = ["model", "checkers", "clusters", "results", "harness"]
  .flatMap((name) =>
    readdirSync(join(root, name), { recursive: true, encoding: "utf8" }).map((file) => join(name, file)),
  )
  .filter((file) => file.endsWith(".test.ts"));

const isSoakOnly = (file: string): boolean => file.endsWith(".soak.test.ts");
const drawsCases = (file: string): boolean =>
  /"fast-check"|\btestSeed\b/.test(readFileSync(join(root, file), "utf8"));

const project = (name: string, include: string[]) => ({
  extends: true as const,
  mode: "built",
  plugins: [builtFiles("dist")],
  test: { name, include },
});

/** The files among which `npm run test:soak` (.ci/soak.mjs) chooses. */
const config: ViteUserConfig = {
  test: {
    ...longSeries,
    env: { ZABCHECK_TEST_SIZE: "full" },
    setupFiles: ["harness/testing/property-seed.ts", "harness/testing/soak-round.ts"],
    projects: [
      project("servers", testFiles.filter(isSoakOnly)),
      project(
        "seeds",
        testFiles.filter((file) => !isSoakOnly(file) && drawsCases(file)),
      ),
    ],
  },
};

export default config;
