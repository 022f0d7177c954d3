import { fileURLToPath } from "node:url";
import {
  blameModel,
  buildModel,
  replay,
  stepLines,
  wordsOf,
  type TraceReplay,
  type Trace,
  loadWithGuarantees,
} from "../../../checkers/models/index.ts";
import { InputError, type ModelDefinition } from "../../../model/index.ts";
import { exitWith, print } from "../../io/terminal/command-line.ts";
import { refuseVariantFile, requireConsent } from "../../io/terminal/consent.ts";
import { printVerdictsAsJson } from "../../io/terminal/verdicts.ts";
import { type LoadedTrace, loadTrace, readTrace } from "../../run/traces/trace-workload.ts";
import { loadModule } from "../explore/load-model.ts";

type Flags = {
  readonly variant?: string;
  readonly yes?: boolean;
  readonly json?: boolean;
  readonly changes?: boolean;
};
type BuildArguments = Parameters<ModelDefinition["build"]>;

/**
 * `zabcheck replay TRACE`. The exit code is 1 if the property is violated again, and 2 if the model has
 * changed so that the trace is not possible.
 */
export async function replayInModel(path: string, flags: Flags): Promise<void> {
  const trace = readTrace(path);
  try {
    await replayAndReport(await loadWithModel(trace, path, flags), flags);
  } catch (error) {
    throw blameModel(trace.model, error);
  }
}

/** The verdict for each outcome of a replay. "changed" means that the model no longer allows the trace. */
const verdicts = { broken: "violated", holds: "holds", changed: "unknown" } as const;

async function replayAndReport(
  { trace, definition, hasVariantChanged }: LoadedTrace,
  flags: Flags,
): Promise<void> {
  // If the model records histories, their guarantees are also properties.
  const withGuarantees = await loadWithGuarantees();
  const withAllProperties = {
    ...definition,
    build: (...given: BuildArguments) => withGuarantees(definition.build(...given)),
  };
  const replayed = replay(withAllProperties, trace);
  const verdict = verdicts[replayed.outcome];
  if (flags.json === true) {
    const { property } = trace.counterexample;
    printVerdictsAsJson({
      verdict,
      checks: [{ name: property, verdict, detail: replayed.detail, ...violationOf(replayed) }],
      steps: replayed.steps,
    });
  } else {
    printSteps(definition, trace, replayed, flags);
    if (hasVariantChanged === true) print("the variant's file has changed since the trace was written");
    if (replayed.differs) print("the model's code differs from that of the trace");
    print(replayed.detail);
  }
  exitWith(verdict);
}

function printSteps(
  definition: ModelDefinition,
  { parameters, variant, counterexample }: Trace,
  { outcome, steps }: TraceReplay,
  { changes }: Flags,
): void {
  const model = buildModel(definition, variant === null ? { parameters } : { parameters, variant });
  // A model can describe each step in words, but not for a trace that it no longer allows.
  const descriptions = outcome === "changed" ? [] : wordsOf(model, counterexample);
  const details = { changes: changes === true, hidden: [] };
  for (const [index, step] of steps.entries()) {
    for (const line of stepLines(step, index, descriptions[index] ?? null, details)) print(line);
  }
}

function violationOf({ outcome, detail }: TraceReplay): object {
  return outcome === "broken" ? { violation: { summary: detail, isInDetail: true, events: [] } } : {};
}

/** A built-in model, or the user's own module. Loading a module executes it, so that needs consent. */
async function loadWithModel(trace: Trace, path: string, { variant, yes }: Flags): Promise<LoadedTrace> {
  if (trace.module === null) return loadTrace(trace, path, variant);
  refuseVariantFile(path, variant);
  if (!trace.module.startsWith("file:///"))
    throw new InputError(`${path}: names the module ${trace.module}`, "expected a file of this machine");
  const file = fileURLToPath(trace.module);
  await requireConsent(`${path} names code that zabcheck would execute`, [`the module ${file}`], yes);
  return { trace, definition: (await loadModule(file, trace.model)).definition };
}
