import { InputError, messageOf } from "../../../model/index.ts";
import { offered, seek, walk, wander } from "./walk.ts";

/** Runs models in a worker, so that the page stays responsive. */
const calls = { offered, walk, wander, seek };

export type Calls = typeof calls;

/** "walk" with its arguments, and a number that the response repeats. */
export interface Asked {
  readonly id: number;
  readonly call: keyof Calls;
  readonly given: readonly unknown[];
}

export type Answered =
  | { readonly id: number; readonly response: unknown }
  | { readonly id: number; readonly problem: string };

addEventListener("message", ({ data }: MessageEvent<Asked>) => {
  const { id, call, given } = data;
  let answered: Answered;
  try {
    answered = { id, response: (calls[call] as (...given: readonly unknown[]) => unknown)(...given) };
  } catch (error) {
    answered = { id, problem: problemOf(error) };
  }
  postMessage(answered);
});

function problemOf(error: unknown): string {
  if (error instanceof InputError) return `${error.message}; ${error.hint}`;
  return messageOf(error);
}
