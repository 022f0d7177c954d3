import type { Measure, Witness } from "./model.ts";
import { ModelError } from "./model-error.ts";

/**
 * Witnesses that together give a measure's maximum: "clients woken: 1 or more", "clients woken: 2 or more",
 * ...
 */
export function measuring<State>({ name, most, of }: Measure<State>): Witness<State>[] {
  return Array.from({ length: most }, (_, i) => ({
    name: witnessName(name, i + 1),
    meaning: `A state in which "${name}" is at least ${i + 1}.`,
    seen: (now) => {
      const value = of(now);
      if (!Number.isFinite(value)) throw new ModelError(`returned ${String(value)}; expected a number`);
      return value > i;
    },
  }));
}

/** The maximum of a measure, from the witnesses that were seen. */
export function greatest(
  { name, most }: Measure<unknown>,
  witnesses: readonly { readonly name: string; readonly seen: boolean }[],
): number {
  const seen = new Set(witnesses.filter((witness) => witness.seen).map((witness) => witness.name));
  let value = 0;
  while (value < most && seen.has(witnessName(name, value + 1))) value++;
  return value;
}

/** True if a witness only serves a measure. It does not have to be seen. */
export function isMeasuring(
  measures: readonly Pick<Measure<unknown>, "name" | "most">[],
  witness: string,
): boolean {
  return measures.some(({ name, most }) =>
    Array.from({ length: most }, (_, i) => witnessName(name, i + 1)).includes(witness),
  );
}

function witnessName(measure: string, value: number): string {
  return `${measure}: ${value} or more`;
}
