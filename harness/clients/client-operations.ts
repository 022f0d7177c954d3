import type { Json } from "../../model/index.ts";
import { clientProcess, doneBy } from "../../model/recipes/index.ts";
import type { Worker } from "./worker.ts";

/**
 * Records what a worker's client does above znodes (model/recipes/client-operations.ts), one operation at a
 * time. If a workload begins an operation while another is open, or ends one that is not open, that is a bug
 * in the workload.
 */
export class ClientOperations {
  readonly process: string;
  readonly #worker: Worker;
  #open: { readonly f: string; readonly value: Json } | undefined;

  constructor(worker: Worker) {
    this.#worker = worker;
    this.process = clientProcess(worker.number);
  }

  /** The name of the current operation. */
  get open(): string | undefined {
    return this.#open?.f;
  }

  /** `session` is given if the event should name the session. */
  invoke(f: string, value: Json = null, session?: string): void {
    if (this.#open !== undefined) throw new Error(`${this.process} begins ${f} within ${this.#open.f}`);
    this.#open = { f, value };
    this.#record("invoke", f, value, doneBy(session));
  }

  /** Without a value, it repeats that of the invocation. */
  ok(session: string | undefined, value?: Json): void {
    this.#end("ok", value, doneBy(session));
  }

  fail(error: string, value?: Json): void {
    this.#end("fail", value, { error });
  }

  info(error: string, value?: Json): void {
    this.#end("info", value, { error });
  }

  /** Records an event of the client. */
  recordEvent(f: string, value: Json = null): void {
    this.#record("info", f, value, {});
  }

  #end(type: "ok" | "fail" | "info", value: Json | undefined, evidence: object): void {
    const open = this.#open;
    if (open === undefined) throw new Error(`${this.process} ends an operation, and none is open`);
    this.#open = undefined;
    this.#record(type, open.f, value === undefined ? open.value : value, evidence);
  }

  #record(type: "invoke" | "ok" | "fail" | "info", f: string, value: Json, evidence: object): void {
    this.#worker.context.record({ process: this.process, type, f, value, ...evidence });
  }
}
