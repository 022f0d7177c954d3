/* The instrumented code contains all mutants of the sample, and asks here which one is active. */

/** No mutant is active. */
export const original = -1;

const mutantsMax = 1 << 16;
const callsBetweenChecks = 100_000;

const reached = new Uint8Array(mutantsMax);
let active = Number(process.env["ZABCHECK_MUTANT"] ?? original);
let deadlineMs = Infinity;
let callsLeft = callsBetweenChecks;

/** Called at the place of each mutant. Throws if the time is up, which ends most endless loops. */
export function isActiveMutant(id: number): boolean {
  reached[id] = 1;
  if (--callsLeft === 0) {
    callsLeft = callsBetweenChecks;
    if (processorMs() > deadlineMs) throw new Error("the mutant takes too long");
  }
  return id === active;
}

/** Switches to a mutant, which may use this much processor time. */
export function activate(id: number, limitMs: number = Infinity): void {
  active = id;
  deadlineMs = processorMs() + limitMs;
}

/** The mutants whose places were executed since the last call. */
export function takeReached(): readonly number[] {
  const ids: number[] = [];
  for (let id = reached.indexOf(1); id !== -1; id = reached.indexOf(1, id + 1)) ids.push(id);
  reached.fill(0);
  return ids;
}

/** Limits are in processor time, so that a busy machine does not kill mutants. */
export function processorMs(): number {
  const { user, system } = process.cpuUsage();
  return (user + system) / 1000;
}
