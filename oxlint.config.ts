import { type OxlintConfig, type OxlintOverride, defineConfig } from "oxlint";

/** Imports that are refused. As in .gitignore, "!" makes an exception, and the last pattern that matches decides. */
interface Refusal {
  readonly group: string[];
  readonly message: string;
}

const modules = ["model", "checkers", "clusters", "results", "harness"];

function allModulesBut(...allowed: readonly string[]): Refusal {
  return {
    group: modules.filter((name) => !allowed.includes(name)).map((name) => `**/../${name}/**`),
    message: `this code may import only from ${allowed.join(", ")}`,
  };
}

function insideOf(...names: readonly string[]): Refusal {
  const entries = (name: string): string[] => [
    "*.ts",
    "**/index.ts",
    ...(name === "checkers" ? ["{support,verdicts}/*.ts"] : []),
  ];
  return {
    group: [
      ...names.flatMap((name) => [
        `**/../${name}/**`,
        ...entries(name).map((entry) => `!**/../${name}/${entry}`),
      ]),
      "**/public.ts",
    ],
    message:
      "another module is entered through the files at its top, except public.ts, and its folders' index.ts",
  };
}

/** The finished parts, each with its only entry. Their own files reach each other without naming the folder. */
const sealed = {
  models: "index.ts",
  linearizability: "index.ts",
  readers: "index.ts",
  diagnosis: "index.ts",
  diagnose: "diagnose.ts",
};

const insideOfSealed: Refusal = {
  group: Object.entries(sealed).flatMap(([folder, entry]) => [
    `**/${folder}/**`,
    `!**/${folder}/${entry}`,
    `!**/${folder}/testing/index.ts`,
  ]),
  message: `only one file is imported from each sealed folder (${Object.keys(sealed).join(", ")})`,
};

const io: Refusal = {
  group: [
    "node:fs",
    "node:fs/*",
    "node:net",
    "node:tls",
    "node:dgram",
    "node:http",
    "node:https",
    "node:os",
    "node:process",
    "node:child_process",
    "node:worker_threads",
    "node:timers",
    "node:timers/*",
    "node:perf_hooks",
  ],
  message: "model/ has no I/O, clock or randomness",
};
const node: Refusal = { group: ["node:*"], message: "the page runs in a browser" };
const nightly: Refusal = {
  group: ["**/nightly/**"],
  message: "a run does not know that nightly runs exist",
};
const insideOfDocker: Refusal = {
  group: ["../docker/**", "!../docker/index.ts", "!../docker/engine/*.ts"],
  message: "the peers take only containers from docker/; what both need belongs in builds/",
};

/** In oxlint, an exception in one group overrules all other groups. So the refusals form one, in their order. */
function refuse(files: string[], ...refusals: readonly Refusal[]): OxlintOverride {
  const group = refusals.flatMap((refusal) => refusal.group);
  const message = `The rules of ARCHITECTURE.md for this file:${refusals.map((refusal) => `\n- ${refusal.message}`).join("")}`;
  return { files, rules: { "no-restricted-imports": ["error", { patterns: [{ group, message }] }] } };
}

const ofClusters = [insideOf("model"), allModulesBut("model", "clusters")];
const ofResults = [insideOfSealed, allModulesBut("model", "checkers", "results")];
const ofHarness = [insideOf("model", "checkers", "clusters", "results"), insideOfSealed];

/** Only the last row that matches a file applies to it. */
const importRules = [
  refuse(["model/**/*.ts"], allModulesBut("model"), io),
  refuse(
    ["model/**/*.{test,bench}.ts", "model/**/testing/*.ts"],
    insideOfSealed,
    allModulesBut("model", "checkers"),
  ),
  refuse(["checkers/**/*.ts"], insideOf("model"), insideOfSealed, allModulesBut("model", "checkers")),
  refuse(["clusters/**/*.ts"], ...ofClusters),
  refuse(["clusters/peers/*.ts"], insideOfDocker, ...ofClusters),
  refuse(["results/**/*.{ts,tsx}"], insideOf("model", "checkers"), ...ofResults),
  {
    ...refuse(
      [
        "results/page/{app,common,exploration,explore,nightly,node,run,runs,stepping}/**/*.ts",
        "results/page/**/*.tsx",
      ],
      ...ofResults,
      node,
    ),
    excludeFiles: ["**/*.test.ts"],
  },
  refuse(["harness/**/*.ts"], nightly, ...ofHarness),
  refuse(["harness/main.ts", "harness/{nightly,commands/nightly}/**/*.ts"], ...ofHarness),
];

const config: OxlintConfig = defineConfig({
  plugins: ["typescript", "unicorn", "oxc", "import", "promise", "node"],
  categories: { correctness: "error", suspicious: "error", perf: "error" },
  rules: {
    eqeqeq: "error",
    "no-var": "error",
    "no-eval": "error",
    "max-lines-per-function": ["error", { max: 60 }],
    "import/no-default-export": "error",
    "import/no-cycle": ["error", { ignoreTypes: false }],
    "typescript/no-explicit-any": "error",
    "import/no-named-as-default-member": "off",
    "import/no-unassigned-import": ["error", { allow: ["**/*.css"] }],
    "no-await-in-loop": "off",
    "no-shadow": "off",
    "no-underscore-dangle": "off",
    "no-new": "off",
    "no-unmodified-loop-condition": "off",
    "unicorn/no-array-sort": "off",
    "unicorn/no-array-reverse": "off",
    "unicorn/consistent-function-scoping": "off",
    "unicorn/prefer-set-has": "off",
    "oxc/no-map-spread": "off",
    "oxc/no-accumulating-spread": "off",
    "promise/no-callback-in-promise": "off",
    "unicorn/no-useless-spread": "off",
    "unicorn/require-post-message-target-origin": "off",
    "typescript/no-unsafe-type-assertion": "off",
    "typescript/no-unsafe-never": "off",
    "typescript/consistent-return": "off",
    "typescript/unbound-method": "off",
    "typescript/no-unnecessary-type-assertion": "off",
    "typescript/no-base-to-string": "off",
    "typescript/no-unnecessary-boolean-literal-compare": "off",
    "typescript/require-array-sort-compare": "off",
    "typescript/no-unnecessary-type-conversion": "off",
    "typescript/no-floating-promises": "error",
    "typescript/no-misused-promises": "error",
    "typescript/await-thenable": "off",
    "typescript/no-generated-empty-object-type": "off",
    "typescript/no-unnecessary-type-parameters": "off",
    "unicorn/prefer-array-find": "off",
  },
  ignorePatterns: ["dist", "dist-*", "node_modules"],
  overrides: [
    { files: ["examples/{additions,variants}/*.ts"], rules: { "import/no-default-export": "off" } },
    {
      files: [
        "**/*.{test,bench}.ts",
        "**/testing/**",
        "model/{examples,zab-published}/*.ts",
        "model/zab/witnesses.ts",
        "model/zookeeper/{faults,follower,leader,learner,properties,quorum-peer,sessions}.ts",
      ],
      rules: { "max-lines-per-function": "off" },
    },
    { files: ["**/*.test.ts"], rules: { "typescript/no-unsafe-class-instance-assignment": "off" } },
    { files: ["*.config.ts", ".ci/record-durations.mjs"], rules: { "import/no-default-export": "off" } },
    {
      files: ["harness/run/analysis/*.ts", "results/text/*.ts"],
      excludeFiles: ["**/*.test.ts"],
      rules: { "typescript/no-unsafe-type-assertion": "error" },
    },
    ...importRules,
  ],
});

export default config;
