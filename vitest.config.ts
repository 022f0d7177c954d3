import { existsSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import { defineConfig, type Plugin, type ViteUserConfigFnObject } from "vitest/config";
import { BaseSequencer, type TestSpecification } from "vitest/node";

const root = import.meta.dirname;

/**
 * `npm test` has just built the package, so its tests import the files that ship. Node also runs these much
 * faster than sources that vitest has rewritten.
 */
export const builtFiles = (folder: string): Plugin => ({
  name: "built-files",
  enforce: "pre",
  resolveId(source, importer) {
    if (importer === undefined || !/^\..*\.ts$/.test(source)) return undefined;
    const built = join(root, folder, relative(root, resolve(dirname(importer), source))).replace(/ts$/, "js");
    return existsSync(built) ? built : undefined;
  },
});

/** Vitest starts large files first. These are small but take long, so they would run alone at the end. */
const slowFiles = /\/(?:zookeeper|guides|demo|source-models)\.slow\.test\.ts$/;

class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (slowFiles.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((one, other) => rank(one) - rank(other));
  }
}

const moduleNames = "{model,checkers,clusters,results,harness}";
const slow = "**/*.{slow,docker}.test.ts";

/** A project loads this file again without the mode, so it cannot inherit the plugin. */
const project = (mode: string) => ({
  extends: true as const,
  mode,
  plugins: mode === "built" ? [builtFiles("dist")] : [],
});

const config: ViteUserConfigFnObject = defineConfig(({ mode }) => ({
  test: {
    projects: [
      // `npm test`: they need nothing but Node.
      { ...project(mode), test: { name: "fast", include: [`${moduleNames}/**/*.test.ts`], exclude: [slow] } },
      // `npm run test:all` adds those that take long, or need Docker, a browser, Java or Redis.
      // Three files share the processors, so the limit only has to catch a hang.
      {
        ...project(mode),
        test: {
          name: "slow",
          include: [`${moduleNames}/${slow}`],
          testTimeout: 400_000,
          hookTimeout: 400_000,
        },
      },
    ],
    exclude: ["**/node_modules/**", "dist/**", "**/*.{large,soak}.test.ts"],
    server: { deps: { external: [/\/dist\//] } },
    setupFiles: ["harness/testing/property-seed.ts"],
    testTimeout: 120_000,
    hookTimeout: 60_000,
    // The default of one second is too short for a busy machine.
    expect: { poll: { timeout: 60_000 } },
    // See results/page/testing/index.ts. No other failure is repeated.
    retry: { count: 2, condition: /ERR_NETWORK_CHANGED/ },
    maxWorkers: 3,
    // A new process for each file would load and compile the same modules more than 200 times.
    isolate: false,
    sequence: { sequencer: SlowFirst },
  },
}));

export default config;
