import { defineConfig, type ViteUserConfig } from "vitest/config";
import { builtFiles } from "./vitest.config.ts";

const moduleNames = "{model,checkers,clusters,results,harness}";

/** Both projects import the built files, which Node runs much faster. */
const project = () => ({ extends: true as const, mode: "built", plugins: [builtFiles("dist")] });

/** The tests that take minutes: `npm run test:large`. */
const config: ViteUserConfig = defineConfig({
  test: {
    projects: [
      { ...project(), test: { name: "large", include: [`${moduleNames}/**/*.large.test.ts`] } },
      // The gate runs only a sample of these files' series. See model/testing/index.ts.
      {
        ...project(),
        test: {
          name: "full",
          include: [`${moduleNames}/**/*.{slow,docker}.test.ts`],
          env: { ZABCHECK_TEST_SIZE: "full" },
        },
      },
    ],
    server: { deps: { external: [/\/dist\//] } },
    expect: { poll: { timeout: 60_000 } },
    exclude: ["**/node_modules/**", "dist/**"],
    testTimeout: 3_600_000,
    hookTimeout: 600_000,
    // See results/page/testing/index.ts. No other failure is repeated.
    retry: { count: 2, condition: /ERR_NETWORK_CHANGED/ },
    maxWorkers: 1,
  },
});

export default config;
