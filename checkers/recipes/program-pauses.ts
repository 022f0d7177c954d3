import type { Event } from "../../model/index.ts";
import type { ProgramEvent } from "../../model/recipes/index.ts";

/** Times in ns. */
export interface Pause {
  readonly from: number;
  readonly to: number;
}

/** By program: the intervals between two of its events. The end of the program ends them, too. */
export function pausesOf(
  events: readonly Event[],
  begins: ProgramEvent,
  ends: ProgramEvent,
): ReadonlyMap<number | string, readonly Pause[]> {
  const spans = new Map<number | string, Pause[]>();
  const since = new Map<number | string, number>();
  const add = (program: number | string, to: number): void => {
    const from = since.get(program);
    if (from === undefined) return;
    since.delete(program);
    spans.set(program, [...(spans.get(program) ?? []), { from, to }]);
  };
  for (const { type, process: program, f, time } of events) {
    if (type !== "info") continue;
    if (f === begins) since.set(program, time);
    else if (f === ends || f === "killed") add(program, time);
  }
  for (const program of since.keys()) add(program, Infinity);
  return spans;
}

/** How long a client was awake between two times, in ns. */
export function awakeFor({ from, to }: Pause, frozen: readonly Pause[]): number {
  const asleep = frozen.reduce(
    (sum, span) => sum + Math.max(0, Math.min(to, span.to) - Math.max(from, span.from)),
    0,
  );
  return Math.max(0, to - from - asleep);
}
