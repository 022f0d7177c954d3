import { existsSync } from "node:fs";
import { fileURLToPath } from "node:url";
import { Worker } from "node:worker_threads";
import { OperationError, type OperationErrorCode } from "../../../model/errors.ts";
import { ModelError, type Parameters } from "../../../model/specification/index.ts";
import type { TableDepths } from "../states/layout.ts";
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
  /** The properties to check; undefined for all. */
  readonly properties: readonly string[] | undefined;
  readonly tableDepths: TableDepths;
}

/** What a worker gets when it starts. */
export interface WorkerOrder {
  readonly engine: string;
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
  readonly spill: string | null;
  /** Where to write checkpoints, what they belong to, and the seconds spent before this run. */
  readonly checkpoint: {
    readonly directory: string;
    readonly identity: ExplorationIdentity;
    readonly secondsBefore: number;
  } | null;
}

export type WorkerReport =
  | { readonly type: "done"; readonly findings: readonly ViolatingStep[] }
  | { readonly type: "failed"; readonly kind: "other"; readonly message: string }
  | {
      readonly type: "failed";
      readonly kind: "model";
      readonly message: string;
      readonly place: string | undefined;
      readonly state: readonly string[];
      readonly cause: { readonly tableDepths: TableDepths | undefined };
    }
  | {
      readonly type: "failed";
      readonly kind: "operation";
      readonly code: OperationErrorCode;
      readonly message: string;
      readonly hint: string;
    };

/** Runs the workers until all have reported. Throws ModelError if the model fails in one of them. */
export async function runWorkers(
  orders: readonly WorkerOrder[],
): Promise<Extract<WorkerReport, { type: "done" }>[]> {
  const threads = orders.map((order) => new Worker(workerFile(), { workerData: order, stderr: false }));
  try {
    return await Promise.all(threads.map(reportOf));
  } catch (error) {
    await Promise.all(threads.map((thread) => thread.terminate()));
    throw error;
  }
}

function reportOf(thread: Worker): Promise<Extract<WorkerReport, { type: "done" }>> {
  return new Promise((resolve, reject) => {
    thread.once("message", (report: WorkerReport) => {
      if (report.type === "done") resolve(report);
      else if (report.kind === "operation")
        reject(new OperationError(report.code, report.message, report.hint));
      else if (report.kind === "model") reject(new ModelError(report.message, report));
      else reject(new Error(`a worker failed: ${report.message}`));
    });
    thread.once("error", reject);
    thread.once("exit", (code) => reject(new Error(`a worker ended early, with code ${code}`)));
  });
}

/** Worker threads need compiled code, because Node 20 cannot run TypeScript in them. */
function workerFile(): URL {
  const here = new URL("./worker.js", import.meta.url);
  const file = import.meta.url.endsWith(".ts")
    ? new URL("../../../dist/checkers/exploration/search/worker.js", import.meta.url)
    : here;
  if (!existsSync(fileURLToPath(file))) {
    throw new OperationError(
      "installation",
      "several workers need compiled code, and there is none",
      "run npm run build, or use one worker",
    );
  }
  return file;
}
