import { fileURLToPath } from "node:url";
import {
  blameModel,
  buildModel,
  replay,
  stepLines,
  wordsOf,
  type TraceReplay,
  type Trace,
} from "../../../checkers/exploration/index.ts";
import { withGuarantees } from "../../../checkers/model-histories/index.ts";
import { InputError, type ModelDefinition } from "../../../model/index.ts";
import { models } from "../../../model/registry.ts";
import { exitWith, print, printJson } from "../../terminal/command-line.ts";
import { requireConsent } from "../../terminal/consent.ts";
import { lookUpByName } from "../../terminal/named.ts";
import { readTrace } from "../../traces/trace-workload.ts";
import { loadModule } from "../explore/load-model.ts";

type Flags = { readonly yes?: boolean; readonly json?: boolean; readonly changes?: boolean };
type BuildArguments = Parameters<ModelDefinition["build"]>;

/**
 * `zabcheck replay TRACE`. The exit code is 1 if the property is violated again, and 2 if the model has
 * changed so that the trace is not possible.
 */
export async function replayInModel(path: string, flags: Flags): Promise<void> {
  const trace = readTrace(path);
  try {
    printReplay(await definitionOf(trace, path, flags.yes), trace, flags);
  } catch (error) {
    throw blameModel(trace.model, error);
  }
}

function printReplay(definition: ModelDefinition, trace: Trace, { json, changes }: Flags): void {
  // If the model records histories, their guarantees are also properties.
  const checking = {
    ...definition,
    build: (...given: BuildArguments) => withGuarantees(definition.build(...given)),
  };
  const outcome = replay(checking, trace);
  const verdict = ({ broken: "violated", holds: "holds", changed: "unknown" } as const)[outcome.outcome];
  if (json === true) {
    const { property } = trace.counterexample;
    printJson({
      verdict,
      checks: [{ name: property, verdict, detail: outcome.detail, ...violationOf(outcome) }],
      steps: outcome.steps,
    });
  } else {
    const { parameters, variant, counterexample } = trace;
    const model = buildModel(definition, { parameters, ...(variant === null ? {} : { variant }) });
    const words = outcome.outcome === "changed" ? [] : wordsOf(model, counterexample);
    const details = { changes: changes === true, hidden: [] };
    for (const [index, step] of outcome.steps.entries()) {
      for (const line of stepLines(step, index, words[index] ?? null, details)) print(line);
    }
    if (outcome.differs) print("the model's code differs from that of the trace");
    print(outcome.detail);
  }
  exitWith(verdict);
}

function violationOf({ outcome, detail }: TraceReplay): object {
  return outcome === "broken" ? { violation: { summary: detail, isInDetail: true, events: [] } } : {};
}

async function definitionOf(trace: Trace, path: string, yes?: boolean): Promise<ModelDefinition> {
  if (trace.module === null) return lookUpByName("model", trace.model, models);
  if (!trace.module.startsWith("file:///"))
    throw new InputError(`${path}: names the module ${trace.module}`, "expected a file of this machine");
  const file = fileURLToPath(trace.module);
  await requireConsent(`${path} names code that zabcheck would execute`, [`the module ${file}`], yes);
  return (await loadModule(file, trace.model)).definition;
}
