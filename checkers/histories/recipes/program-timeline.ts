import { type Event, parseServiceFact, watchesProcess } from "../../../model/index.ts";
import { clientOfProgram, type ProgramEvent, type Tenure } from "../../../model/recipes/index.ts";
import { nsPerMs } from "../../support/time-units.ts";

/** The process of a program in the history, such as "program-1". */
type ProgramName = Event["process"];

interface Pause {
  readonly fromNs: number;
  /** Infinity if the pause lasts until the end of the history. */
  readonly toNs: number;
}

/** When the programs of a run were awake, heard from a server, or were asked to leave. */
export class ProgramTimeline {
  /** The session timeout of all programs. */
  readonly sessionMs: number;
  readonly reliesOnFencing: boolean;
  readonly #freezes: ReadonlyMap<ProgramName, readonly Pause[]>;
  readonly #partitions: ReadonlyMap<ProgramName, readonly Pause[]>;
  readonly #byProcess: ReadonlyMap<ProgramName | undefined, readonly Event[]>;
  readonly #bySession: ReadonlyMap<string | undefined, readonly Event[]>;
  readonly #historyEndNs: number;

  constructor(events: readonly Event[], sessionMs: number) {
    this.sessionMs = sessionMs;
    this.#freezes = pausesOf(events, "frozen", "awake");
    this.#partitions = pausesOf(events, "cut", "mended");
    this.reliesOnFencing = events.some(({ f }) => f === "fences");
    this.#byProcess = Map.groupBy(events, ({ process }) => process);
    this.#bySession = Map.groupBy(events, ({ session }) => session);
    // A run ends its programs before its lone client begins.
    const end = events.find((event) => parseServiceFact(event)?.f === "alone") ?? events.at(-1);
    this.#historyEndNs = end?.time ?? 0;
  }

  /** The last event before an index in which a server spoke to a session's client as if the session lived. */
  lastContact(session: string | undefined, before: number): Event | undefined {
    if (session === undefined) return undefined;
    return this.#bySession.get(session)?.findLast(({ index, process, type, f, error }) => {
      const isReply = type === "ok" || (type === "fail" && error !== "SessionExpired");
      return index < before && (isReply || f === "connect" || process === watchesProcess);
    });
  }

  /** How long a program was neither frozen nor starved between two events, or until the history's end. */
  awakeMs(program: ProgramName, from: Event, to: Event | undefined): number {
    const fromNs = from.time;
    const toNs = to?.time ?? this.#historyEndNs;
    const starvations = this.#eventsOf(program, "starved").map(({ time, value }) => ({
      fromNs: time - Number(value) * nsPerMs,
      toNs: time,
    }));
    const pauses = [...(this.#freezes.get(program) ?? []), ...starvations].sort(
      (a, b) => a.fromNs - b.fromNs,
    );
    let pausedNs = 0;
    // Pauses may overlap, and no moment may count twice.
    let countedToNs = fromNs;
    for (const pause of pauses) {
      pausedNs += Math.max(0, Math.min(toNs, pause.toNs) - Math.max(countedToNs, pause.fromNs));
      countedToNs = Math.max(countedToNs, pause.toNs);
    }
    return Math.max(0, toNs - fromNs - pausedNs) / nsPerMs;
  }

  /** True if that was so at any moment between the two times. */
  wasFrozenOrCutOff(program: ProgramName, fromNs: number, toNs: number): boolean {
    const pauses = [this.#freezes, this.#partitions].flatMap((byProgram) => byProgram.get(program) ?? []);
    return pauses.some((pause) => pause.toNs >= fromNs && pause.fromNs <= toNs);
  }

  wasAskedToLeave({ process, begin }: Tenure, before: Event): boolean {
    return this.#eventsOf(clientOfProgram(process), "leave").some(
      ({ type, index }) => type === "invoke" && begin.index < index && index < before.index,
    );
  }

  /** True if the client has had another session, and has created nothing with this one before its claim. */
  hasEmptyNewSession({ process, session, begin }: Tenure): boolean {
    const mayCreate = ({ f, type, index }: Event): boolean =>
      (f === "create" || f === "multi") && (type === "ok" || type === "info") && index < begin.index;
    const isNew = this.#eventsOf(process, "session")[0]?.value !== session;
    return isNew && this.#bySession.get(session)?.some(mayCreate) === false;
  }

  #eventsOf(process: ProgramName | undefined, f: string): readonly Event[] {
    return this.#byProcess.get(process)?.filter((event) => event.f === f) ?? [];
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
