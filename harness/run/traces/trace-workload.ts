import {
  type Counterexample,
  type Trace,
  asTrace,
  blameModel,
  buildModel,
  decodePath,
  describeKind,
  replay,
} from "../../../checkers/models/index.ts";
import { type Verdict, declared, conclude, undecided } from "../../../checkers/index.ts";
import { violatedWith } from "../../../checkers/verdicts/verdict.ts";
import {
  type Event,
  InputError,
  type JsonObject,
  type Model,
  type ModelDefinition,
} from "../../../model/index.ts";
import { type Recipe, type TraceScript, scriptOf } from "../../../model/recipes/index.ts";
import { models } from "../../../model/registry.ts";
import { zookeeperModel } from "../../../model/zookeeper/index.ts";
import { formatStep } from "../../schedules/step-text.ts";
import { readJsonFile } from "../../io/files/json-file.ts";
import { cannotPerformAdditions, missingVariant, refuseVariantFile } from "../../io/terminal/consent.ts";
import { lookUpByName } from "../../io/terminal/named.ts";
import { isModule } from "../../../model/command-words.ts";
import { runCheck } from "../../workloads/checks.ts";
import { loadWorkload } from "../../workloads/index.ts";
import type { Check, BuiltInWorkload } from "../../workloads/workload.ts";
import { modelHistory, performScript, workersOf } from "./perform.ts";
import { compareWithModel, sameHistory } from "./same-history.ts";
import { compareServers, scheduleOfTrace } from "./server-path.ts";

/*
 * `replay --cluster` performs a *trace*, which is a counterexample of a recipe's model, on an ensemble. The
 * trace becomes a *script* of moves for the clients. Afterwards, two questions are checked:
 *
 * 1. Does the real history equal the model's (same-history.ts)?
 * 2. If so, and the trace breaks a property: does the history show that violation, too? A recipe with a
 *    *role* (a leader or a lock holder) has checks for that (`sameVerdict`). Any other has none
 *    (`modelVerdict`).
 *
 * A trace of the model `zookeeper` becomes a schedule for real servers instead (server-path.ts).
 */

/** Reads a file of `explore --trace`. Throws InputError. */
export function readTrace(path: string): Trace {
  const hint = "expected a file that zabcheck explore --trace FILE has written, or the directory of a run";
  return asTrace(readJsonFile(path, hint), path);
}

/** A trace, with the definition of its model. That has the trace's variant, even one from a file. */
export interface LoadedTrace {
  readonly trace: Trace;
  readonly definition: ModelDefinition;
  /** True if the variant's file has another text than when the trace was written. */
  readonly hasVariantChanged?: boolean;
}

/**
 * Finds the built-in model of a trace. A stranger may have written the trace, so the variant's file that it
 * names is never executed. Only `variantFile` is, which comes from the command line. Throws InputError.
 */
export async function loadTrace(trace: Trace, where: string, variantFile?: string): Promise<LoadedTrace> {
  if (trace.module !== null) throw cannotPerform(trace);
  const definition = lookUpByName("model", trace.model, models);
  const { variant } = trace;
  if (variant === null || !isModule(variant)) {
    refuseVariantFile(where, variantFile);
    return { trace, definition };
  }
  if (variantFile === undefined) throw missingVariant(where, variant);
  const { importVariant } = await import("../../io/files/variant-file.ts");
  const imported = await importVariant(definition, variantFile, variant);
  return { trace, definition: imported.definition, hasVariantChanged: imported.hash !== trace.variantHash };
}

function cannotPerform({ model }: Trace): InputError {
  return new InputError(
    `an ensemble cannot perform traces of the model ${model}, only those of zookeeper and of the built-in recipes`,
    "replay it without --cluster",
  );
}

/** The script of a path of a model that has a `recipe`. */
export function scriptOfPath(model: Model<unknown>, path: Counterexample): TraceScript {
  const { states, taken } = decodePath(path);
  return scriptOf(model.recipe as Recipe, states, taken);
}

/** A workload that performs a trace once, and the options that its run needs. */
type TraceWorkload = BuiltInWorkload & { readonly runOptions: JsonObject };

/** Throws InputError unless the trace is a path of a built-in recipe, or of the model `zookeeper`. */
export async function traceWorkload(loaded: LoadedTrace): Promise<TraceWorkload> {
  const { trace } = loaded;
  const { model, isBroken } = validated(loaded);
  if (model.added !== undefined) throw cannotPerformAdditions(trace.variant!);
  return model.recipe === undefined
    ? serverWorkload(trace)
    : recipeWorkload(trace, scriptOfPath(model, trace.counterexample), isBroken);
}

async function serverWorkload(trace: Trace): Promise<TraceWorkload> {
  const schedule = scheduleOfTrace(trace);
  const register = await loadWorkload("register");
  const comparison: Check = {
    name: sameHistory,
    // A path need not have clients.
    optional: [sameHistory],
    run: (history) => compareServers(trace, schedule, history),
  };
  return {
    ...register,
    checks: [comparison, ...(register.checks ?? []).map((check) => ({ ...check, optional: [check.name] }))],
    runOptions: { ...schedule.options, schedule: schedule.steps.map(formatStep), time: "5m" },
  };
}

async function recipeWorkload(trace: Trace, script: TraceScript, isBroken: boolean): Promise<TraceWorkload> {
  // A recipe with a role, such as an election, has a workload of the same name. Its checks are reused.
  const roleWorkload = script.recipe.role && (await loadWorkload(trace.model));
  const comparison: Check = {
    name: sameHistory,
    async run(history) {
      const same = compareWithModel(await modelHistory(script), history);
      // The model's violation carries over only if the real history equals the model's.
      if (!isBroken || same.verdict !== "holds") return same;
      const { counterexample } = trace;
      return [
        same,
        roleWorkload
          ? await sameVerdict(counterexample, roleWorkload, history)
          : modelVerdict(counterexample),
      ];
    },
  };
  return {
    name: trace.model,
    runOptions: { clients: workersOf(script), rate: 1 },
    isScripted: true,
    functions: roleWorkload?.functions ?? [],
    checks: [comparison, ...(roleWorkload?.checks ?? [])],
    async work({ number, context }) {
      // The script fixes the order of all clients' moves, so one worker plays them all.
      if (number !== 0) return;
      await performScript(script, {
        servers: context.cluster.servers,
        connect: (options) => context.cluster.connect(options),
        record: (event) => context.record(event),
        sleep: (ms) => context.sleep(ms),
      });
      context.stop();
    },
  };
}

/**
 * A trace file may be outdated or edited, so it is first replayed in the model. `isBroken` is true if the
 * trace's property is violated in that replay.
 */
function validated({ trace, definition }: LoadedTrace): {
  readonly model: Model<unknown>;
  readonly isBroken: boolean;
} {
  const { parameters, variant } = trace;
  try {
    const model = buildModel(definition, { parameters, ...(variant !== null && { variant }) });
    if (model.recipe === undefined && definition !== zookeeperModel) throw cannotPerform(trace);
    const { outcome, detail } = replay(definition, trace);
    if (outcome === "changed") throw new InputError(detail, "write the trace again with explore --trace");
    // A walk names no property that a history could break.
    return { model, isBroken: outcome === "broken" && trace.counterexample.kind !== "walk" };
  } catch (error) {
    throw blameModel(trace.model, error);
  }
}

/**
 * Checks that the workload's checks find the model's violation. A history cannot show every violation, such
 * as an endless loop. The verdict is then `unknown`, so that the replay does not pass.
 */
async function sameVerdict(
  { property }: Counterexample,
  { checks = [] }: BuiltInWorkload,
  history: readonly Event[],
): Promise<Verdict> {
  const verdicts = await Promise.all(checks.map((check) => runCheck(check, history)));
  const isShown = verdicts.flat().some(({ name, verdict }) => name === property && verdict === "violated");
  return conclude({
    ...declared("same-verdict"),
    failure: isShown
      ? undefined
      : undecided(`${property} is violated in the model, but the history does not show that`),
    detail: `${property} is violated in the model, and in the history`,
    covered: 1,
    coverage: { examined: 1, skipped: 0 },
  });
}

/**
 * For a recipe without a role, the history has only requests, and no check can see the violation. But the
 * clients got the same replies as in the model, so they are in the model's states, and its verdict applies.
 */
function modelVerdict(counterexample: Counterexample): Verdict {
  const detail = `The clients got the same replies and events as in the model, where ${describeKind(counterexample)}`;
  return { name: counterexample.property, ...violatedWith(detail) };
}
