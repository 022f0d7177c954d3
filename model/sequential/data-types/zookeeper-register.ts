import type { Json } from "../../json.ts";
import type { Call, RecordedCall, SequentialSpecification } from "../specification.ts";
import { casRegister } from "./registers.ts";

/**
 * The value, and for each process the number of its calls that are explained so far. Empty before the first
 * step.
 */
export interface ZookeeperRegisterState {
  readonly value: Json;
  readonly explained: readonly number[];
}

/**
 * The argument of a call, with the call's place among those of its process. `object` counts the independent
 * keys.
 */
type Placed = readonly [argument: Json, object: number, process: number, place: number];

/**
 * A register with ZooKeeper's guarantee: writes and cas are linearizable. A read may be stale, but is never
 * older than what its process has read or written before (ordered sequential consistency: Lev-Ari et al.,
 * Information Processing Letters 123, 2017).
 *
 * Each process is assumed to read as early as it can, which leaves it the most choice. So whenever the
 * register has the value of a process's next read, that read is explained. At its real time, a read only
 * demands that this has happened.
 */
export function zookeeperRegister(initial: Json = null): SequentialSpecification<ZookeeperRegisterState> {
  const plain = casRegister(initial);
  /** By object and process: for each call, the value that it has read, as JSON; undefined for a write. */
  const readsByObject: (string | undefined)[][][] = [];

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
  const unplaced = (call: Call): Call => ({ ...call, argument: (call.argument as Placed)[0] });

  return {
    name: "zookeeper-register",
    initial: { value: initial, explained: [] },
    refuse: (call) => plain.refuse?.(call),
    interpret<Recorded extends RecordedCall>(calls: readonly Recorded[]) {
      const processNumbers = new Map<number | string, number>();
      const readsByProcess: (string | undefined)[][] = [];
      const object = readsByObject.push(readsByProcess) - 1;
      // A cas that did not match may have compared a stale value, so it says nothing.
      const informative = calls.filter(({ f, result }) =>
        f === "read" ? result !== undefined : result !== false,
      );
      return informative.map((call) => {
        if (!processNumbers.has(call.process)) processNumbers.set(call.process, readsByProcess.push([]) - 1);
        const process = processNumbers.get(call.process)!;
        const place =
          readsByProcess[process]!.push(call.f === "read" ? plain.key(call.result!) : undefined) - 1;
        return { ...call, argument: [call.argument, object, process, place] satisfies Placed };
      });
    },
    step(state, call) {
      const [, object, process, place] = call.argument as Placed;
      const { value, explained } =
        state.explained.length === 0 ? explainReads(object, state.value, []) : state;
      if (call.f === "read") return explained[process]! > place ? [state] : [];
      if (explained[process] !== place) return [];
      return plain
        .step(value, unplaced(call))
        .map((next) => explainReads(object, next, explained.with(process, place + 1)));
    },
    key: ({ value, explained }) => `${plain.key(value)} ${explained.join()}`,
    readOnly: ({ f }) => f === "read",
    describeState: ({ value }) => plain.key(value),
    describeCall: (call) => plain.describeCall!(unplaced(call)),
  };
}

/** The position of the first call, from `from` on, that is not a read of this value. */
function skipMatchingReads(calls: readonly (string | undefined)[], from: number, value: string): number {
  let position = from;
  while (calls[position] === value) position++;
  return position;
}
