import type { Json } from "../../json.ts";
import { type LastWrite, withProjections } from "../projections.ts";
import type { Call, RecordedCall, SequentialSpecification } from "../specification.ts";
import { identityOf } from "./collections.ts";
import { casRegister } from "./registers.ts";

/** A call is *explained* once it has its position in the order that the search builds. */
export interface ZookeeperRegisterState {
  readonly value: Json;
  /**
   * For each process, how many of its calls are explained. The initial state has an empty list, because the
   * processes are not known until `interpret` has seen the calls.
   */
  readonly explained: readonly number[];
}

/** What `interpret` makes of a call's argument. All numbers count from 0. */
type PlacedArgument = {
  readonly original: Json;
  /** Which register the call is on. A history may have several, and `interpret` is called once for each. */
  readonly object: number;
  readonly process: number;
  /** How many answered calls of its process precede it. */
  readonly place: number;
  readonly isAnswered: boolean;
};

/** For each call of a process: the value that it has read, as JSON; undefined for a write. */
type Reads = (string | undefined)[];

/**
 * A register with ZooKeeper's guarantee: writes and cas are linearizable. A read may be stale, but is never
 * older than what its process has read or written before (ordered sequential consistency: Lev-Ari et al.,
 * Information Processing Letters 123, 2017).
 *
 * Each process is assumed to read as early as it can, which leaves it the most choice. So whenever the
 * register has the value of a process's next read, that read is explained. At its real time, a read only
 * demands that this has happened. In this history, the read of p2 is stale but valid:
 *
 *     p1 write 1     also explains the read of p2, which is the next call of p2 and returns 1
 *     p1 write 2
 *     p2 read -> 1   is explained already, so the current value does not matter
 */
export function zookeeperRegister(initial: Json = null): SequentialSpecification<ZookeeperRegisterState> {
  const plain = casRegister(initial);
  /** By object and process. `interpret` fills it, so that `step` can look ahead. */
  const readsByObject: (readonly Reads[])[] = [];

  /** The state with this value, after each process has done all its next reads that return the value. */
  const explainReads = (
    object: number,
    value: Json,
    explained: readonly number[],
  ): ZookeeperRegisterState => {
    const text = plain.key(value);
    return {
      value,
      explained: readsByObject[object]!.map((calls, process) =>
        skipMatchingReads(calls, explained[process] ?? 0, text),
      ),
    };
  };
  const withOriginalArgument = (call: Call): Call => ({
    ...call,
    argument: (call.argument as PlacedArgument).original,
  });

  return {
    name: "zookeeper-register",
    forms: {},
    initial: { value: initial, explained: [] },
    refuse: (call) => plain.refuse?.(call),
    interpret(calls) {
      const { placed, readsByProcess } = placeCalls(calls, readsByObject.length, plain.key);
      readsByObject.push(readsByProcess);
      return placed;
    },
    step: withProjections((state, call) => {
      const { object, process, place, isAnswered } = call.argument as PlacedArgument;
      // In the initial state, the reads of the initial value have yet to be explained.
      const isInitial = state.explained.length === 0;
      const { value, explained } = isInitial ? explainReads(object, state.value, []) : state;
      if (call.f === "read") return explained[process]! > place ? [state] : [];
      // A write comes after all earlier calls of its process. The later ones need not wait for one without a response.
      if (isAnswered ? explained[process] !== place : explained[process]! < place) return [];
      const after = isAnswered ? explained.with(process, place + 1) : explained;
      return plain.step(value, withOriginalArgument(call)).map((next) => explainReads(object, next, after));
    }, lastWrite),
    key: ({ value, explained }) => `${plain.key(value)} ${explained.join()}`,
    readOnly: ({ f }) => f === "read",
    describeState: ({ value }) => plain.key(value),
    describeCall: (call) => plain.describeCall!(withOriginalArgument(call)),
  };
}

/** A read may be stale. A cas that succeeds is not. */
const lastWrite: LastWrite<ZookeeperRegisterState> = {
  kind: "last write",
  isWrite: ({ f }) => f !== "read",
  readBy(call) {
    if (call.f === "write" || call.result === undefined) return undefined;
    const seen = seenBy(call);
    const { process, place } = call.argument as PlacedArgument;
    // An explanation may begin in a state that has explained the read already.
    return (write, { value, explained }) =>
      write === undefined
        ? identityOf(value) === seen || explained[process]! > place
        : writtenBy(write) === seen;
  },
  seenBy,
  writtenBy,
  hasStaleReads: true,
};

function seenBy(call: Call): string | number | undefined {
  if (call.f === "write") return undefined;
  return identityOf(call.f === "read" ? call.result! : valuesOf(call)[0]!);
}

function writtenBy(write: Call): string | number {
  return identityOf(valuesOf(write).at(-1)!);
}

/** The value of a write, or the two of a cas. */
function valuesOf({ f, argument }: Call): readonly Json[] {
  const { original } = argument as PlacedArgument;
  return f === "cas" ? (original as readonly Json[]) : [original];
}

/** Numbers the calls of one object, and lists what each process has read. */
function placeCalls<Recorded extends RecordedCall>(
  calls: readonly Recorded[],
  object: number,
  textOf: (value: Json) => string,
): { readonly placed: readonly Recorded[]; readonly readsByProcess: readonly Reads[] } {
  const processes = new Map<number | string, { readonly process: number; readonly reads: Reads }>();
  const placed: Recorded[] = [];
  for (const call of calls) {
    // A cas that did not match may have compared a stale value, so it says nothing.
    const isInformative =
      call.f === "read" ? call.result !== undefined : call.f !== "cas" || call.result !== false;
    if (!isInformative) continue;
    if (!processes.has(call.process)) processes.set(call.process, { process: processes.size, reads: [] });
    const { process, reads } = processes.get(call.process)!;
    const [place, isAnswered] = [reads.length, call.result !== undefined];
    const argument: PlacedArgument = { original: call.argument, object, process, place, isAnswered };
    placed.push({ ...call, argument });
    if (isAnswered) reads.push(call.f === "read" ? textOf(call.result!) : undefined);
  }
  return { placed, readsByProcess: [...processes.values()].map(({ reads }) => reads) };
}

/** The position of the first call, from `from` on, that is not a read of this value. */
function skipMatchingReads(calls: readonly (string | undefined)[], from: number, value: string): number {
  let position = from;
  while (calls[position] === value) position++;
  return position;
}
