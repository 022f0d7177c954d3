import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import * as fc from "fast-check";
import { expect, it, onTestFinished } from "vitest";
import { sized } from "../../../model/testing/index.ts";
import * as engine from "../../../model/index.ts";
import { zabModel } from "../../../model/zab/index.ts";
import { publishedZab } from "../../../model/zab-published/index.ts";
import type { ModelDefinition, Now } from "../../../model/index.ts";
import { explore } from "./explore.ts";
import { statesMax } from "./findings/fewest-switches.ts";
import type { ExplorationResult } from "./findings/result.ts";

/** A folder that is removed after the test. */
function scratch(): string {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-workers-"));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** Writes a module that exports `model`, and loads it. Workers find it by `module`. */
async function written(
  source: string,
): Promise<{ readonly model: ModelDefinition; readonly module: string }> {
  const file = join(scratch(), "model.mjs");
  writeFileSync(file, source);
  const module = pathToFileURL(file).href;
  return { ...((await import(module)) as { readonly model: ModelDefinition }), module };
}

/** How many states are audited depends on the time and on the number of workers. */
function withoutAudit(verdicts: ExplorationResult["verdicts"]): ExplorationResult["verdicts"] {
  return verdicts.map((each) => ({ ...each, detail: each.detail.replace(/audited [\d,]+ of/, "") }));
}

const parameters = { servers: 2, transactions: sized(1, 2), timeouts: 1, restarts: 1, epochs: 3 };

it.each(
  [
    { workers: 2, symmetry: false },
    { workers: 3, symmetry: true },
  ].filter(({ symmetry }) => sized(symmetry, true)),
)("counts the same with $workers workers, symmetry $symmetry", async ({ workers, symmetry }) => {
  const alone = await explore(publishedZab, { parameters, symmetry });
  const together = await explore(publishedZab, { parameters, symmetry, workers });
  expect(together.actions.map(({ name, generated }) => [name, generated])).toEqual(
    alone.actions.map(({ name, generated }) => [name, generated]),
  );
  expect([together.generated, together.distinct, together.depth]).toEqual([
    alone.generated,
    alone.distinct,
    alone.depth,
  ]);
  expect(withoutAudit(together.verdicts)).toEqual(withoutAudit(alone.verdicts));
  expect(together.witnesses).toEqual(alone.witnesses);
});

it("finds a shortest counterexample with several workers", { tags: "soak" }, async () => {
  const result = await explore(zabModel, { variant: "early-commit", workers: 2 });
  const alone = await explore(zabModel, { variant: "early-commit" });
  expect(result.counterexample).toEqual(alone.counterexample);
});

it("resumes with another number of workers", { tags: "soak" }, async () => {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-workers-"));
  try {
    const whole = await explore(publishedZab, { parameters });
    await explore(publishedZab, { parameters, workers: 3, depthMax: 12, checkpoint: folder });
    const resumed = await explore(publishedZab, { parameters, workers: 2, resume: folder });
    expect([resumed.generated, resumed.distinct, resumed.depth]).toEqual([
      whole.generated,
      whole.distinct,
      whole.depth,
    ]);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
});

interface Box {
  x: number;
  y: number;
  z: number;
  last: string;
}

/**
 * A walk in a box. `last` is a ghost. Each parameter is the distance at which something happens, 0 for never:
 * a property, a step property or a witness asks for the last step, or an action leaves it as it was, or the
 * walk ends.
 */
function walkIn(library: typeof engine): ModelDefinition {
  const { action, invariant, stepProperty, witness } = library.vocabulary<Box>();
  const distance = { kind: "integer", summary: "a distance", default: 0, minimum: 0, maximum: 120 } as const;
  const build: ModelDefinition["build"] = (parameters) => {
    const { size, kept, property, step, seen, end } = parameters as Record<string, number>;
    const isAt = (distance: number | undefined, now: Now<Box>): boolean =>
      distance !== 0 && now.x + now.y + now.z === distance && now.x % 4 !== 0;
    const steps = (["x", "y", "z"] as const).map((name) =>
      action(`Step${name}`, [[]], (now, next) => {
        if (now[name] === size) return library.disabled;
        next[name] = now[name] + 1;
        if (!isAt(kept, now) || name !== "z") next.last = name;
        return undefined;
      }),
    );
    return library.opaque<Box>({
      name: "walk",
      parameters,
      identities: [],
      initial: [{ x: 0, y: 0, z: 0, last: "" }],
      actions: steps,
      ghosts: ["last"],
      invariants: [
        invariant("Known", (now) => !isAt(property, now) || now.last !== ""),
        invariant("Goes on", (now) => !isAt(end, now)),
      ],
      stepProperties: [stepProperty("KnownStep", (now) => !isAt(step, now) || now.last !== "")],
      witnesses: [witness("SeenY", (now) => isAt(seen, now) && now.last === "y")],
    });
  };
  return {
    kind: "model",
    name: "walk",
    summary: "a walk in a box",
    source: "none",
    parameters: {
      size: { kind: "integer", summary: "the side of the box", default: 20, minimum: 2, maximum: 40 },
      kept: distance,
      property: distance,
      step: distance,
      seen: distance,
      end: distance,
    },
    build,
  };
}

/** The same as a module, for workers. */
const moduleOfWalk = `import * as engine from ${JSON.stringify(new URL("../../../dist/model/index.js", import.meta.url).href)};
export const walk = (${walkIn.toString()})(engine);
`;

/** Calls back with the model, and with where workers find it. */
async function withWalk(run: (walk: ModelDefinition, module: string) => Promise<void>): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), "zabcheck-workers-"));
  try {
    const file = join(folder, "walk.mjs");
    writeFileSync(file, moduleOfWalk);
    await run(walkIn(engine), pathToFileURL(file).href);
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

it("shows a path whose steps only workers have met", async () => {
  await withWalk(async (walk, module) => {
    const size = 37;
    const { counterexample, distinct } = await explore(walk, {
      parameters: { size, end: 3 * size },
      module,
      workers: 2,
    });
    expect(distinct).toBeGreaterThan(statesMax);
    expect([counterexample?.property, counterexample?.length]).toEqual(["Goes on", 3 * size + 1]);
    expect(counterexample?.steps.at(-1)?.state).toMatchObject({ x: size, y: size, z: size });
  });
});

it("counts the same with several workers if states differ only in ghosts", async () => {
  await withWalk(async (walk, module) => {
    const distance = fc.oneof(
      { weight: 2, arbitrary: fc.constant(0) },
      { weight: 1, arbitrary: fc.integer({ min: 8, max: 30 }) },
    );
    const plan = fc.record({
      size: fc.integer({ min: 8, max: 14 }),
      kept: distance,
      property: distance,
      step: distance,
      seen: distance,
    });
    await fc.assert(
      fc.property(plan, fc.integer({ min: 2, max: 3 }), async (parameters, workers) => {
        const alone = await explore(walk, { parameters });
        const together = await explore(walk, { parameters, module, workers });
        const said = (it: ExplorationResult): unknown => {
          const { generated, distinct, depth, unexpanded, actions, verdicts, witnesses } = it;
          const counts = actions.map((each) => [each.name, each.generated]);
          return {
            generated,
            distinct,
            depth,
            unexpanded,
            counts,
            verdicts: withoutAudit(verdicts),
            witnesses,
          };
        };
        expect(said(together)).toEqual(said(alone));
      }),
      { numRuns: sized(2, 12) },
    );
  });
});

it.each([0, 3999].filter((bad) => sized(bad > 0, true)))(
  "checks state %i while another worker reads a variable for the first time",
  async (bad) => {
    // The first worker to reach the last level pauses before it reads x. Meanwhile the other one takes all
    // other chunks.
    const { model, module } = await written(
      `let hasPaused = false;
    const holds = (now) => {
      if (now.time < 3) return true;
      if (!hasPaused) Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, 200);
      hasPaused = true;
      return now.x !== ${bad};
    };
    const effect = (now, next) => void (next.time = Math.min(3, now.time + 1));
    const build = () => ({
      name: "late-read", parameters: {}, identities: [],
      initial: Array.from({ length: 4000 }, (_, x) => ({ time: 0, x })),
      actions: [{ name: "Tick", parameters: [[]], effect }],
      invariants: [{ name: "Safe", parameters: [[]], holds }],
    });
    export const model = { kind: "model", name: "late-read", summary: "reads x late", parameters: {}, build };`,
    );
    expect((await explore(model, { module, workers: 2 })).counterexample?.length).toBe(4);
  },
);

it("exchanges many values between workers, also after a checkpoint", { tags: "soak" }, async () => {
  const checkpoint = join(scratch(), "checkpoint");
  // Each level has eight times as many queues as the one before. Each queue occurs in two states.
  const { model, module } = await written(
    `const disabled = Symbol.for("zabcheck.disabled");
    const send = (now, next, to) => (now.queue.length === 6 ? disabled : void (next.queue = [...now.queue, { to }]));
    const textOf = (queue) => queue.map(({ to }) => to).join("");
    const build = ({ bad }) => ({
      name: "queues", parameters: { bad }, identities: [], initial: [0, 1].map((count) => ({ count, queue: [] })),
      actions: [{ name: "Send", parameters: Array.from({ length: 8 }, (_, to) => [to]), effect: send }],
      invariants: [{ name: "Safe", parameters: [[]], holds: (now) => now.count === 0 || textOf(now.queue) !== String(bad) }],
    });
    const bad = { kind: "integer", summary: "a queue", default: 9, minimum: 0, maximum: 1e7 };
    export const model = { kind: "model", name: "queues", summary: "all queues", parameters: { bad }, build };`,
  );
  await explore(model, { module, workers: 2, depthMax: 7, checkpoint });
  const { generated, distinct, verdicts } = await explore(model, { module, workers: 3, resume: checkpoint });
  const states = (2 * (8 ** 7 - 1)) / 7;
  expect([generated, distinct, verdicts[0]?.verdict]).toEqual([states, states, "holds"]);
  const { counterexample } = await explore(model, { module, workers: 2, parameters: { bad: 765_432 } });
  expect(counterexample?.steps.at(-1)?.state).toEqual({
    count: 1,
    queue: [7, 6, 5, 4, 3, 2].map((to) => ({ to })),
  });
});
