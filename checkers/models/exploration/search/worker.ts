import { parentPort, workerData } from "node:worker_threads";
import { OperationError, messageOf } from "../../../../model/errors.ts";
import {
  ModelError,
  buildVariant,
  conflictIn,
  variantIn,
  withJoins,
  type Model,
  type ModelDefinition,
  type Variant,
} from "../../../../model/specification/index.ts";
import { definitionsOf } from "../input/definitions.ts";
import { selectProperties } from "../input/select-properties.ts";
import { depthsAvoiding, tableDepths } from "../states/layout.ts";
import { symmetriesOf } from "../states/symmetry.ts";
import { failureOf } from "../steps/attempt.ts";
import { Checkpoints } from "../storage/checkpoint.ts";
import type { Frontier } from "../storage/frontier.ts";
import { BreadthFirst } from "./breadth-first.ts";
import type { ModelReference, WorkerFailure, WorkerOrder, WorkerReport } from "./run-workers.ts";
import { Program } from "./program.ts";

/** A worker thread. `runWorkers` starts it with its order and waits for its report. */
try {
  report(await work(workerData as WorkerOrder));
} catch (error) {
  report(toFailure(error));
}

function toFailure(error: unknown): WorkerFailure {
  const message = messageOf(error);
  if (error instanceof OperationError)
    return { type: "operation error", code: error.code, message, hint: error.hint };
  if (error instanceof ModelError) {
    const { place, state } = error;
    const cause = { tableDepths: depthsAvoiding(error), conflict: conflictIn(error) };
    return { type: "model error", message, place, state, cause };
  }
  return { type: "other error", message };
}

function report(message: WorkerReport): void {
  parentPort?.postMessage(message);
}

async function work(order: WorkerOrder): Promise<WorkerReport> {
  const builtModel = await buildReferencedModel(order.model).catch((error: unknown) => {
    throw failureOf(error, "building it in a worker", undefined);
  });
  const model = { ...builtModel, [tableDepths]: order.model.tableDepths };
  const program = new Program(model, order.memory.values, {
    view: order.view,
    audit: order.audit,
    permutations: order.symmetry ? symmetriesOf(model) : [],
    knowledge: order.memory.knowledge,
    isShared: true,
  });
  const { checkpoint } = order;
  const started = performance.now();
  const checkpoints =
    checkpoint === null ? undefined : new Checkpoints(order.memory, { ...checkpoint, spill: order.spill });
  const betweenLevels = (frontier: Frontier): void =>
    checkpoints?.consider(frontier, (performance.now() - started) / 1000);
  const deadline = order.endsAtMs - performance.timeOrigin;
  const search = new BreadthFirst(program, order.memory, { ...order, deadline, betweenLevels });
  await search.run();
  program.auditor.finish(deadline);
  return { type: "done", findings: search.findings };
}

async function buildReferencedModel({
  module,
  name,
  parameters,
  variant,
  variantModule,
  properties,
  joins,
}: ModelReference): Promise<Model<unknown>> {
  // The registry is imported on demand, so that a worker for a user's model does not load the built-in ones.
  const knownDefinitions: readonly ModelDefinition[] =
    module === null
      ? (await import("../../../../model/registry.ts")).models
      : definitionsOf(await import(module));
  const definition = knownDefinitions.find((definition) => definition.name === name);
  if (definition === undefined) throw new ModelError(`a worker could not find the model ${name}`);
  const model =
    variantModule === null
      ? definition.build(parameters, variant ?? undefined)
      : buildVariant(definition, parameters, variantIn(await import(variantModule)) as Variant);
  return withJoins(selectProperties(model, properties), joins);
}
