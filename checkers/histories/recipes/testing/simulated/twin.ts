import type { Event } from "../../../../../model/index.ts";
import { Random } from "../../../../../model/random.ts";
import type { Verdict } from "../../../../verdicts/verdict.ts";
import type { Recording } from "./recorder.ts";

/** A simulated system, its oracles, and the check that is compared with them. */
export interface Twin<Simulated extends Recording, Bug extends string> {
  readonly bugs: readonly Bug[];
  simulate(random: Random, bug?: Bug): Simulated;
  /** By the truth. */
  isLegal(recording: Simulated): boolean;
  /** By what the history shows: whether a correct system that reports its losses can have left it, too. */
  hasLegalReading(recording: Simulated): boolean;
  check(events: readonly Event[]): readonly Verdict[];
}

/**
 * The truth, and the verdict. Two truths can leave the very same history, and then no check can be right about both:
 *
 *     looks legal    a correct system could have left the history of this illegal run
 *     looks illegal  this legal run has hidden a loss, and without one its history is illegal
 */
export type Result = `${"legal" | "illegal"}: ${Verdict["verdict"]}` | "looks legal" | "looks illegal";

export interface Trial<Simulated, Bug> {
  readonly recording: Simulated;
  readonly bug: Bug | undefined;
  readonly result: Result;
}

/** Every other system is correct. A broken one can have a legal run, too. */
export function* trials<Simulated extends Recording, Bug extends string>(
  twin: Twin<Simulated, Bug>,
  seed: number,
  count: number,
): Generator<Trial<Simulated, Bug>> {
  for (let number = 0; number < count; number++) {
    const random = new Random(`${seed} ${number}`);
    const bug = number % 2 === 0 ? undefined : random.pick(twin.bugs);
    const recording = twin.simulate(random, bug);
    yield { recording, bug, result: resultOf(twin, recording) };
  }
}

function resultOf<Simulated extends Recording>(
  twin: Omit<Twin<Simulated, string>, "simulate">,
  recording: Simulated,
): Result {
  const { verdict } = twin.check(recording.events)[0]!;
  if (!twin.isLegal(recording))
    return verdict === "holds" && twin.hasLegalReading(recording) ? "looks legal" : `illegal: ${verdict}`;
  const hidesLoss =
    !recording.spelling.hasSessions && recording.losses.some(({ reported }) => reported.length === 0);
  return verdict === "violated" && hidesLoss && !twin.hasLegalReading(recording)
    ? "looks illegal"
    : `legal: ${verdict}`;
}
