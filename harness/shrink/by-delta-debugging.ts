import { copiesIn } from "../faults/program-steps.ts";
import { effective, type Candidate, type Fails } from "./candidate.ts";

/**
 * Finds a subset of `items` that still fails and from which no single item can be removed. `items` themselves
 * must fail. This is ddmin of Zeller and Hildebrandt, "Simplifying and Isolating Failure-Inducing Input"
 * (IEEE TSE 28(2), 2002), figure 5.
 *
 * Differs: nothing is tried twice (`fails` remembers the results), and the empty subset is tried first,
 * because many failures need no item. `isOver` ends the search early.
 */
export async function ddmin<T>(
  items: readonly T[],
  fails: (part: readonly T[]) => Promise<boolean>,
  isOver: () => boolean = () => false,
): Promise<readonly T[]> {
  if (items.length === 0 || (!isOver() && (await fails([])))) return [];
  let failing = items;
  let granularity = 2;
  while (failing.length >= 2 && !isOver()) {
    const parts = split(failing, granularity);
    const subset = await firstFailing(parts, fails, isOver);
    if (subset !== undefined) {
      failing = subset;
      granularity = 2;
      continue;
    }
    // With two parts, each is the complement of the other.
    const complements =
      granularity === 2 ? [] : parts.map((part) => failing.filter((item) => !part.includes(item)));
    const complement = await firstFailing(complements, fails, isOver);
    if (complement !== undefined) {
      failing = complement;
      granularity = Math.max(granularity - 1, 2);
    } else if (granularity < failing.length) granularity = Math.min(failing.length, 2 * granularity);
    else break;
  }
  return failing;
}

async function firstFailing<T>(
  parts: readonly (readonly T[])[],
  fails: (part: readonly T[]) => Promise<boolean>,
  isOver: () => boolean,
): Promise<readonly T[] | undefined> {
  for (const part of parts) {
    if (isOver()) return undefined;
    if (await fails(part)) return part;
  }
  return undefined;
}

/** Splits `items` into `count` parts of about the same size, none of them empty. */
function split<T>(items: readonly T[], count: number): readonly (readonly T[])[] {
  return Array.from({ length: count }, (_, i) =>
    items.slice(Math.floor((i * items.length) / count), Math.floor(((i + 1) * items.length) / count)),
  );
}

/**
 * Finds the smallest number from `min` to `max` for which `fails` is true, by binary search. `max` must fail.
 * If `fails` is not monotonic, the result fails but may not be the smallest.
 */
export async function smallestFailing(
  min: number,
  max: number,
  fails: (value: number) => Promise<boolean>,
  isOver: () => boolean = () => false,
): Promise<number> {
  let low = min;
  let failing = max;
  while (low < failing && !isOver()) {
    const middle = Math.floor((low + failing) / 2);
    if (await fails(middle)) failing = middle;
    else low = middle + 1;
  }
  return failing;
}

/**
 * Durations are shortened in steps of this many ms. Smaller steps are less than the variation of real time.
 */
const stepMs = 500;

/**
 * Looks for a smaller candidate that fails. Trials are expensive, so it first finds the necessary faults by
 * delta debugging. Then it uses binary search for the start of each fault, the duration of the run and of
 * each fault, and the number of clients.
 */
export async function shrinkByDeltaDebugging(
  failing: Candidate,
  fails: Fails,
  isOver: () => boolean,
): Promise<Candidate> {
  let smallest = failing;
  const attempt = async (candidate: Candidate): Promise<boolean> => {
    if (!(await fails(candidate))) return false;
    smallest = candidate;
    return true;
  };
  /** Shortens a duration by binary search. `changed` returns the smallest candidate with another duration. */
  const shorten = async (ms: number, minMs: number, changed: (ms: number) => Candidate): Promise<void> => {
    const steps = Math.ceil(ms / stepMs);
    const stepsMin = Math.min(minMs / stepMs, steps);
    await smallestFailing(stepsMin, steps, (count) => attempt(changed(count * stepMs)), isOver);
  };
  await ddmin(failing.faults, (faults) => attempt({ ...smallest, faults }), isOver);
  await ddmin(failing.steps, (steps) => attempt({ ...smallest, steps }), isOver);
  smallest = effective(smallest);
  for (const position of smallest.faults.keys()) {
    const { startMs } = smallest.faults[position]!;
    const earliestMs = position === 0 ? 0 : smallest.faults[position - 1]!.startMs;
    await shorten(startMs - earliestMs, 0, (gapMs) => sooner(smallest, position, earliestMs + gapMs));
  }
  await shorten(smallest.durationMs, stepMs, (durationMs) => ({ ...smallest, durationMs }));
  for (const position of smallest.faults.keys()) {
    const fault = smallest.faults[position]!;
    await shorten(fault.holdMs, stepMs, (holdMs) => ({
      ...smallest,
      faults: smallest.faults.with(position, { ...fault, holdMs }),
    }));
  }
  const clientsMin = Math.max(1, copiesIn(smallest.steps.filter((step) => step.do === "program")));
  await smallestFailing(clientsMin, smallest.clients, (clients) => attempt({ ...smallest, clients }), isOver);
  return smallest;
}

/**
 * Starts the fault at this position and all later ones earlier, and ends the run earlier by the same time.
 */
function sooner(
  { durationMs, clients, faults, steps }: Candidate,
  position: number,
  startMs: number,
): Candidate {
  const byMs = faults[position]!.startMs - startMs;
  return {
    durationMs: durationMs - byMs,
    clients,
    steps,
    faults: faults.map((fault, i) => (i < position ? fault : { ...fault, startMs: fault.startMs - byMs })),
  };
}
