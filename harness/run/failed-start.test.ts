import { expect, test } from "vitest";
import { OperationError } from "../../model/index.ts";
import { noProgress } from "../io/terminal/progress.ts";
import { blameFailedStart } from "./failed-start.ts";
import { parseRunSpec } from "./parse-spec.ts";
import type { PreparedRun } from "./prepare.ts";
import type { RunOptions } from "./spec.ts";

const noQuorum = new OperationError("no-quorum", "no server joined a quorum", "");

interface Case {
  readonly options?: RunOptions;
  readonly failure?: Error;
  readonly stockStarts?: boolean;
  /** The patches that did not fit the build, and those without which the stock release does not start. */
  readonly unfit?: readonly string[];
  readonly stockNeeds?: RegExp;
  /** The only release that starts. */
  readonly baseline?: string;
  readonly buildStartsLater?: boolean;
}

async function verdictOf(given: Case): Promise<string | undefined> {
  const {
    options = { image: "mine" },
    failure = noQuorum,
    stockStarts = true,
    buildStartsLater = false,
  } = given;
  const cluster = { build: { patches: { loaded: [], unfit: given.unfit?.map((name) => ({ name })) ?? [] } } };
  const run = { spec: parseRunSpec("register", { cluster: "docker", ...options }), cluster } as PreparedRun;
  const verdict = await blameFailedStart(run, failure, noProgress, new AbortController().signal, {
    versionOf: async () => "3.9.5",
    starts: async (_, { image, patches, release }) =>
      image === undefined
        ? stockStarts && release === (given.baseline ?? "3.9.5") && (given.stockNeeds?.test(patches!) ?? true)
        : buildStartsLater,
  });
  return verdict?.verdict;
}

test("a build that fails to start twice, while its stock release starts, is violated", async () => {
  expect(await verdictOf({})).toBe("violated");
});

test("--baseline replaces the release that the jar names", async () => {
  expect(await verdictOf({ options: { image: "mine", baseline: "3.8.7" }, baseline: "3.8.7" })).toBe(
    "violated",
  );
});

test.each<[string, Case]>([
  ["the stock release fails too", { stockStarts: false }],
  ["it starts at the second attempt", { buildStartsLater: true }],
  ["something else than the servers has failed", { failure: new OperationError("classes", "no answer", "") }],
  ["the servers are a stock release", { options: {} }],
])("the build is not blamed if %s", async (_, given) => {
  expect(await verdictOf(given)).toBeUndefined();
});

test.each(["all", "kept-ack,old-master-address"])(
  "of the patches %s, the stock release gets only those that fit the build",
  async (patches) => {
    const given = { options: { image: "mine", patches }, stockNeeds: /^all$|old-master-address/ };
    expect(await verdictOf({ ...given, unfit: ["kept-ack"] })).toBe("violated");
    expect(await verdictOf({ ...given, unfit: ["old-master-address"] })).toBeUndefined();
  },
);
