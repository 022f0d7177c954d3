import type { Event } from "../../model/index.ts";
import { clientOfProgram, type ProgramEvent } from "../../model/recipes/index.ts";
import { nsPerMs } from "../time-units.ts";

/** The process of a program in the history, such as "program-1". */
type ProgramName = Event["process"];

interface Pause {
  readonly fromNs: number;
  /** Infinity if the pause lasts until the end of the history. */
  readonly toNs: number;
}

/** What a run did to its programs: when it froze them, cut them off the servers, or asked them to leave. */
export class ProgramTimeline {
  /** The session timeout of all programs. */
  readonly sessionMs: number;
  readonly #freezes: ReadonlyMap<ProgramName, readonly Pause[]>;
  readonly #partitions: ReadonlyMap<ProgramName, readonly Pause[]>;
  readonly #leaveRequests: readonly Event[];
  readonly #historyEndNs: number;

  constructor(events: readonly Event[], sessionMs: number) {
    this.sessionMs = sessionMs;
    this.#freezes = pausesOf(events, "frozen", "awake");
    this.#partitions = pausesOf(events, "cut", "mended");
    this.#leaveRequests = events.filter(({ type, f }) => type === "invoke" && f === "leave");
    this.#historyEndNs = events.at(-1)?.time ?? 0;
  }

  /** How long a program was not frozen between two events. Without `to`, the history's end is the second. */
  awakeMs(program: ProgramName, from: Event, to: Event | undefined): number {
    const fromNs = from.time;
    const toNs = to?.time ?? this.#historyEndNs;
    let frozenNs = 0;
    for (const freeze of this.#freezes.get(program) ?? [])
      frozenNs += Math.max(0, Math.min(toNs, freeze.toNs) - Math.max(fromNs, freeze.fromNs));
    return Math.max(0, toNs - fromNs - frozenNs) / nsPerMs;
  }

  /** True if that was so at any moment between the two times. */
  wasFrozenOrCutOff(program: ProgramName, fromNs: number, toNs: number): boolean {
    const pauses = [this.#freezes, this.#partitions].flatMap((byProgram) => byProgram.get(program) ?? []);
    return pauses.some((pause) => pause.toNs >= fromNs && pause.fromNs <= toNs);
  }

  wasAskedToLeave(program: ProgramName, after: Event, before: Event): boolean {
    const client = clientOfProgram(program);
    return this.#leaveRequests.some(
      ({ process, index }) => process === client && after.index < index && index < before.index,
    );
  }
}

/** By program: the intervals from an event `begins` to an event `ends`, or to the program's death. */
function pausesOf(
  events: readonly Event[],
  begins: ProgramEvent,
  ends: ProgramEvent,
): ReadonlyMap<ProgramName, readonly Pause[]> {
  const pauses = new Map<ProgramName, Pause[]>();
  const pausedSinceNs = new Map<ProgramName, number>();
  const endPause = (program: ProgramName, toNs: number): void => {
    const fromNs = pausedSinceNs.get(program);
    if (fromNs === undefined) return;
    pausedSinceNs.delete(program);
    pauses.set(program, [...(pauses.get(program) ?? []), { fromNs, toNs }]);
  };
  for (const { type, process: program, f, time } of events) {
    if (type !== "info") continue;
    if (f === begins) pausedSinceNs.set(program, time);
    else if (f === ends || f === "killed") endPause(program, time);
  }
  for (const program of pausedSinceNs.keys()) endPause(program, Infinity);
  return pauses;
}
