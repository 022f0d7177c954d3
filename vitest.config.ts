import { existsSync, readdirSync, readFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import {
  defineConfig,
  type Plugin,
  type TestTagDefinition,
  type ViteUserConfigFnObject,
} from "vitest/config";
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
const slowFiles = /\/(?:zookeeper|guides|demo)\.slow\.test\.ts$/;

class SlowFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number => (slowFiles.test(moduleId) ? 0 : 1);
    return (await super.sort(files)).toSorted((one, other) => rank(one) - rank(other));
  }
}

const testFiles = ["model", "checkers", "clusters", "results", "harness"]
  .flatMap((name) =>
    readdirSync(join(root, name), { recursive: true, encoding: "utf8" }).map((file) => join(name, file)),
  )
  .filter((file) => file.endsWith(".test.ts"));

/** The files named `x.KIND.test.ts`. A fast file has no kind. */
const named = (...kinds: readonly (string | undefined)[]): string[] =>
  testFiles.filter((file) => kinds.includes(/\.(slow|docker|release|soak)\.test\.ts$/.exec(file)?.[1]));

const contains =
  (pattern: RegExp) =>
  (file: string): boolean =>
    pattern.test(readFileSync(join(root, file), "utf8"));

const startsServers = contains(/"docker"|\bdockerForTests\b/);
const hasMoreCases = contains(/"fast-check"|\btestSeed\b|\bsized\(|tags: "soak"/);

const isFullSize = process.env["ZABCHECK_TEST_SIZE"] === "full";

/** A tag moves one test of a gate's file to a long series. The other series report it as skipped. */
const tagsOf = (...series: readonly string[]): TestTagDefinition[] =>
  ["release", "soak"].map((name) => ({ name, skip: !isFullSize && !series.includes(name) }));

/** One file at a time, each in a new process. */
const longSeries = {
  testTimeout: 3_600_000,
  hookTimeout: 600_000,
  maxWorkers: 1,
  isolate: true,
  sequence: { groupOrder: 1 },
};

const soak = {
  ...longSeries,
  tags: tagsOf("release", "soak"),
  env: { ZABCHECK_TEST_SIZE: "full" },
  setupFiles: ["harness/testing/soak-round.ts"],
};

const projects = [
  // `npm test`: they need nothing but Node, and each file takes under 2 s.
  { name: "fast", include: named(undefined), tags: tagsOf() },
  // `npm run test:all` adds those that take longer, or need Docker, a browser, Java or Redis.
  // Three files share the processors, so the limit only has to catch a hang.
  {
    name: "slow",
    include: named("slow", "docker"),
    tags: tagsOf(),
    // They start the command hundreds of times.
    env: { NODE_COMPILE_CACHE: join(root, "node_modules/.cache/node") },
    testTimeout: 400_000,
    hookTimeout: 400_000,
  },
  {
    ...longSeries,
    name: "release",
    include: [...named("release"), ...named("docker").filter(contains(/tags: "release"/))],
    tags: tagsOf("release"),
    env: { ZABCHECK_TEST_SEED: "1" },
  },
  // `npm run test:soak` (.ci/soak.mjs) chooses among these files.
  {
    ...soak,
    name: "soak-servers",
    include: [...named("soak").filter(startsServers), ...named("docker", "release").filter(hasMoreCases)],
  },
  {
    ...soak,
    name: "soak-sizes",
    include: [
      ...named("soak").filter((file) => !startsServers(file)),
      ...named(undefined, "slow").filter(hasMoreCases),
    ],
  },
];

const config: ViteUserConfigFnObject = defineConfig(({ mode }) => ({
  test: {
    // A project loads this file again without the mode, so it cannot inherit the plugin.
    projects: projects.map((test) => ({
      extends: true,
      mode,
      plugins: mode === "built" ? [builtFiles("dist")] : [],
      test,
    })),
    // The long series run only if `--project` names them.
    project: ["fast", "slow"],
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
