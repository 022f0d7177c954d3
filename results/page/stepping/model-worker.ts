import { InputError, messageOf } from "../../../model/index.ts";
import { offered, seek, follow, wander } from "./chosen-path.ts";

/** Runs models in a worker, so that the page stays responsive. */
const calls = { offered, follow, wander, seek };

export type Calls = typeof calls;

/** "follow" with its arguments, and a number that the response repeats. */
export interface ModelRequest {
  readonly id: number;
  readonly call: keyof Calls;
  readonly args: readonly unknown[];
}

export type ModelResponse =
  | { readonly id: number; readonly response: unknown }
  | { readonly id: number; readonly problem: string };

addEventListener("message", ({ data }: MessageEvent<ModelRequest>) => void respond(data).then(postMessage));

async function respond({ id, call, args }: ModelRequest): Promise<ModelResponse> {
  try {
    return { id, response: await (calls[call] as (...args: readonly unknown[]) => unknown)(...args) };
  } catch (error) {
    return { id, problem: problemOf(error) };
  }
}

function problemOf(error: unknown): string {
  if (error instanceof InputError) return `${error.message}; ${error.hint}`;
  return messageOf(error);
}
