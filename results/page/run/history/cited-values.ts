import type { Event } from "../../../../model/history/index.ts";
import { type Json, isRecord } from "../../../../model/json.ts";

/*
 * Sentences and cards write an operation in several ways: `setData /a "x"`, `setData /a data="x"`,
 * `cas [0, 2] -> ok`. They agree in the order of the values, so a search compares only that.
 */

/** One side of an operation as a report writes it. */
export interface CitedValues {
  /** The operation's name. */
  readonly f: string;
  readonly words: readonly string[];
  /** True for what follows the arrow. */
  readonly isResult: boolean;
}

const word = /"(?:[^"\\]|\\.)*"|->|→|\/\S*|[^\s"=,[\](){}:]+/g;

/** The arguments and the result in `text`, as far as it has them. An operation must have both. */
export function parseCitedValues(f: string, text: string): readonly CitedValues[] {
  const words: readonly string[] = text.match(word) ?? [];
  const arrow = words.findIndex((each) => each === "->" || each === "→");
  const sides = arrow === -1 ? [words] : [words.slice(0, arrow), words.slice(arrow + 1)];
  return sides
    .map((side, at) => ({ f, words: side.filter((each) => each !== "?").map(unquoted), isResult: at === 1 }))
    .filter((side) => side.words.length > 0);
}

function unquoted(text: string): string {
  if (text === "nil") return "null";
  try {
    return text.startsWith('"') ? (JSON.parse(text) as string) : text;
  } catch {
    return text;
  }
}

/** Whether an event has these words, in their order. */
export function hasCitedValues(
  event: Pick<Event, "f" | "type" | "value" | "error">,
  { f, words, isResult }: CitedValues,
): boolean {
  const { type, value, error = [] } = event;
  if (event.f !== f || (isResult && type === "invoke")) return false;
  let found = 0;
  for (const each of wordsOf(isResult ? [type, value, error] : value)) if (each === words[found]) found++;
  return found === words.length;
}

function* wordsOf(value: Json): Generator<string> {
  if (Array.isArray(value)) for (const each of value as readonly Json[]) yield* wordsOf(each);
  else if (isRecord(value)) yield* wordsOf(Object.entries(value) as Json);
  else yield String(value);
}
