import { Worker } from "node:worker_threads";
import { moduleFile } from "../../../../model/module-file.ts";
import { OperationError, type OperationErrorCode } from "../../../../model/errors.ts";
import { ModelError, type Parameters } from "../../../../model/specification/index.ts";
import type { TableDepths } from "../states/layout.ts";
import { ControlBlock } from "../storage/control.ts";
import type { ExplorationIdentity } from "../storage/exploration-identity.ts";
import type { SharedMemory } from "../storage/shared-memory.ts";
import type { AuditScope } from "./auditor.ts";
import type { ViolatingStep } from "./expansion.ts";

/** How a worker finds the model, because functions cannot be sent to it. */
export interface ModelReference {
  /** The URL of the module that exports the definition; null for a built-in model. */
  readonly module: string | null;
  readonly name: string;
  readonly parameters: Parameters;
  readonly variant: string | null;
  /** The URL of the module that exports the variant; null if the definition has it. */
  readonly variantModule: string | null;
  /** The properties to check; undefined for all. */
  readonly properties: readonly string[] | undefined;
  /** The steps that the search joins to others. */
  readonly joins: readonly string[];
  readonly tableDepths: TableDepths;
}

/** What a worker gets when it starts. */
export interface WorkerOrder {
  readonly model: ModelReference;
  readonly memory: SharedMemory;
  readonly view: boolean;
  readonly symmetry: boolean;
  readonly audit: AuditScope;
  readonly deadlock: boolean;
  readonly worker: number;
  readonly workers: number;
  readonly memoryBytesMax: number;
  readonly depthMax: number;
  /** The deadline in ms since the epoch, because a thread may have its own origin of time. */
  readonly endsAtMs: number;
  readonly spill: string | null;
  /** Where to write checkpoints, what they belong to, and the seconds spent before this run. */
  readonly checkpoint: {
    readonly directory: string;
    readonly identity: ExplorationIdentity;
    readonly secondsBefore: number;
  } | null;
}

/** The report of a worker that has finished its part of the search. */
interface DoneReport {
  readonly type: "done";
  readonly findings: readonly ViolatingStep[];
}

/**
 * An error as plain data. An error that is sent between threads would lose its class and its own fields, so
 * the worker takes it apart, and `errorOf` builds it again.
 */
export type WorkerFailure =
  | { readonly type: "other error"; readonly message: string }
  | {
      readonly type: "model error";
      readonly message: string;
      readonly place: string | undefined;
      readonly state: readonly string[];
      /** What `depthsAvoiding` and `conflictIn` look for. The chain of causes does not survive the thread. */
      readonly cause: {
        readonly tableDepths: TableDepths | undefined;
        readonly conflict: readonly string[] | undefined;
      };
    }
  | {
      readonly type: "operation error";
      readonly code: OperationErrorCode;
      readonly message: string;
      readonly hint: string;
    };

/** The only message that a worker sends. */
export type WorkerReport = DoneReport | WorkerFailure;

/** Runs the workers until all have reported, or one has filled its heap. Throws ModelError if the model fails in one of them. */
export async function runWorkers(orders: readonly WorkerOrder[]): Promise<DoneReport[]> {
  const threads = orders.map(
    (order) => new Worker(moduleFile("./worker", import.meta.url), { workerData: order, stderr: false }),
  );
  try {
    return await Promise.all(threads.map(reportOf));
  } catch (error) {
    await Promise.all(threads.map((thread) => thread.terminate()));
    if ((error as NodeJS.ErrnoException | undefined)?.code !== "ERR_WORKER_OUT_OF_MEMORY") throw error;
    new ControlBlock(orders[0]!.memory.control).stop("memory");
    return [];
  }
}

function reportOf(thread: Worker): Promise<DoneReport> {
  return new Promise((resolve, reject) => {
    thread.once("message", (report: WorkerReport) => {
      if (report.type === "done") resolve(report);
      else reject(errorOf(report));
    });
    thread.once("error", reject);
    thread.once("exit", (code) => reject(new Error(`a worker ended early, with code ${code}`)));
  });
}

function errorOf(failure: WorkerFailure): Error {
  switch (failure.type) {
    case "operation error":
      return new OperationError(failure.code, failure.message, failure.hint);
    case "model error": {
      const { message, place, state, cause } = failure;
      return new ModelError(message, { place, state, cause });
    }
    case "other error":
      return new Error(`a worker failed: ${failure.message}`);
  }
}
