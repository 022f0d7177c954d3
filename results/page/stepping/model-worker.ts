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

addEventListener("message", ({ data }: MessageEvent<ModelRequest>) => {
  const { id, call, args } = data;
  let message: ModelResponse;
  try {
    message = { id, response: (calls[call] as (...args: readonly unknown[]) => unknown)(...args) };
  } catch (error) {
    message = { id, problem: problemOf(error) };
  }
  postMessage(message);
});

function problemOf(error: unknown): string {
  if (error instanceof InputError) return `${error.message}; ${error.hint}`;
  return messageOf(error);
}
