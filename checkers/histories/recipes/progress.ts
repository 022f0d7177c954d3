import {
  type Event,
  type Operation,
  pairOperations,
  fieldsOf,
  noOwner,
  nodeName,
  nameOfProcess,
} from "../../../model/index.ts";
import {
  clientOfProgram,
  programOf,
  hindranceOf,
  isSettling,
  isWaiting,
  tenuresIn,
  type Guarantee,
  type TurnGuarantees,
} from "../../../model/recipes/index.ts";
import { unknownBlame } from "../../verdicts/blame.ts";
import type { GuaranteeCheck } from "../../verdicts/guarantee-check.ts";
import { doubtFromHindrance, type OwedResponse, type OwnedZnode } from "../../verdicts/sentences/index.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { beginCheck, type CheckName, declared } from "../../verdicts/checks/index.ts";
import { type Use, countContended, hasFaults } from "./contention.ts";

/**
 * Checks that nobody waits forever, as far as a run can show. O(n).
 *
 *     ---- faults ----| settling ------------------| settled ---- final reads
 *
 * At the event `settling` all faults are undone, and at `settled` the clients stop waiting. An operation that
 * is still open then counts as endless. One that ended with `info` does not, because its client gave up.
 *
 * The result is unknown if the operation began in the second half of that span, because it may only have been
 * cut off, or if the machine was too busy (a *hindrance*). An invocation can say in `waitsFor` what it waits
 * for.
 */
export function checkProgress(events: readonly Event[]): Verdict {
  return checkWaits(events, declared("progress"), nobodyWaits);
}

const nobodyWaits = "once all faults are undone, nobody waits forever";

/**
 * Like `checkProgress`, for an election or a lock. Any endless wait is starvation. It is also a deadlock if
 * nobody has the role meanwhile.
 */
export function checkTurns(events: readonly Event[], { somebody, everybody }: TurnGuarantees): Verdict[] {
  const tenures = tenuresIn(events);
  // A tenure without a key counts for every key.
  const isHeld = (wanted: Event["value"], index: number): boolean =>
    tenures.some(
      ({ key, begin, end }) =>
        (key === undefined || key === wanted) && begin.index < index && index < (end?.index ?? Infinity),
    );
  const isDeadlock: IsBreach = ({ f, value }, settled) => isWaiting(f) && !isHeld(value, settled.index);
  return [
    checkWaits(events, somebody, "once all faults are undone, some client makes progress", isDeadlock),
    checkWaits(events, everybody, nobodyWaits),
  ];
}

/** Whether an operation that is still open at the event `settled` breaks a guarantee. */
type IsBreach = (invocation: Event, settled: Event) => boolean;

function checkWaits(
  events: readonly Event[],
  { name }: Guarantee,
  summary: string,
  isBreach: IsBreach = () => true,
): Verdict {
  const guarantee = beginCheck(name as CheckName);
  const begin = events.find((event) => isSettling(event, "settling"));
  const end = events.findLast((event) => isSettling(event, "settled"));
  // Without both events the clients had no fault-free span in which to finish, so nothing is checked.
  if (begin === undefined || end === undefined) return guarantee.verdict(summary, "operations");

  const hindrance = hindranceOf(events);
  const znodes = ephemeralsAfter(events, end);
  const settlingNs = end.time - begin.time;
  const operations = operationsOfClients(events, begin, guarantee);
  if (!hasFaults(events)) guarantee.covered(countContended(usesIn(operations)));
  for (const { process, f, invocation, completion } of operations) {
    const endedBeforeSettling = completion !== undefined && completion.index < begin.index;
    // An operation that ended during the faults is no case, unless it gave its client the lead or the lock.
    const gotTurn = isWaiting(f) && completion?.type === "ok";
    if (endedBeforeSettling && !gotTurn) continue;
    guarantee.checked();
    const endedInTime = completion !== undefined && completion.index < end.index;
    if (endedInTime || !isBreach(invocation, end)) continue;

    const waitedNs = end.time - Math.max(begin.time, invocation.time);
    const beganLate = waitedNs < settlingNs / 2;
    const { waitsFor } = fieldsOf(invocation.value);
    const awaited =
      typeof waitsFor === "string" ? waitsFor : pendingProgramRequest(events, String(process), f);
    guarantee.broken({
      kind: "no-progress",
      details: { process: String(process), f, waitedNs, awaited, znodes },
      at: end,
      with: [invocation],
      blame: unknownBlame,
      doubt: doubtFromHindrance(hindrance) ?? (beganLate ? "still-busy" : undefined),
    });
  }
  return guarantee.verdict(summary, "operations");
}

/** Clients that take turns wait only for those who ask for the same lock. Any others may wait for anybody. */
function usesIn(operations: readonly ClientOperation[]): readonly Use[] {
  const turns = operations.filter(({ f }) => isWaiting(f));
  if (turns.length === 0) return operations.map(({ process }) => ({ key: undefined, client: process }));
  return turns.map(({ process, f, invocation: { value } }) => ({
    key: f !== "lead" && typeof value === "string" ? value : undefined,
    client: process,
  }));
}

/**
 * How often a client may fail after all faults are undone. An old session or an old request
 * may cause that.
 */
const failuresMax = 2;

type ClientOperation = Pick<Operation, "process" | "f" | "invocation"> & {
  readonly completion?: Event | undefined;
};

/** If a client's last attempts keep failing, they count as one endless operation. */
function operationsOfClients(
  events: readonly Event[],
  settling: Event,
  guarantee: GuaranteeCheck,
): readonly ClientOperation[] {
  // A recipe's operations belong to named processes such as "client-1". Numbered processes send single
  // requests.
  const operations = pairOperations(events).filter(({ process }) => typeof process === "string");
  const takesTurns = operations.some(({ f }) => isWaiting(f));
  // A program that only starts again and again gets nowhere.
  const attempts = operations.filter(({ f, completion }) =>
    takesTurns
      ? isWaiting(f) || ["release", "leave"].includes(f)
      : f !== "start" || completion?.type !== "ok",
  );
  // A refusal, such as that of a dequeue from an empty queue, is progress. That of a turn, or of a change of
  // a group, is not.
  const isProgress = ({ f, completion }: Operation): boolean =>
    completion?.type === "ok" ||
    (!takesTurns && completion?.type === "fail" && f !== "join" && f !== "leave");
  const endsAfterFaults = ({ completion }: Operation): boolean =>
    completion !== undefined && completion.index > settling.index;

  const endlessWaits: ClientOperation[] = [];
  const mergedAttempts = new Set<Operation>();
  for (const attemptsOfClient of Map.groupBy(attempts, ({ process }) => process).values()) {
    const failures = attemptsOfClient.slice(attemptsOfClient.findLastIndex(isProgress) + 1);
    const lateFailures = failures.filter(endsAfterFaults).length;
    if (lateFailures <= failuresMax) {
      guarantee.tolerate("failed attempts after the faults", lateFailures);
      continue;
    }

    endlessWaits.push({ ...failures[0]!, completion: undefined });
    for (const failure of failures) mergedAttempts.add(failure);
  }
  return [...endlessWaits, ...operations.filter((operation) => !mergedAttempts.has(operation))];
}

/** The response that a program still owes to the run. Undefined for our own clients. */
function pendingProgramRequest(
  events: readonly Event[],
  client: string,
  operation: string,
): OwedResponse | undefined {
  const program = programOf(events);
  if (program === undefined) return undefined;
  // The event `unanswered` names a request that a program has left without a response. Without such an event,
  // a program owes something only if its client waits to lead.
  const openEvent = events.findLast(
    ({ process, f }) => f === "unanswered" && clientOfProgram(process) === client,
  );
  if (openEvent === undefined && operation !== "lead") return undefined;
  return { command: program.command, request: openEvent && String(openEvent.value) };
}

/** The ephemeral znodes that the final reads show, and their owners. */
function ephemeralsAfter(events: readonly Event[], end: Event): readonly OwnedZnode[] {
  const sessionEvents = events.filter(({ f }) => f === "session");
  const clientBySession = new Map(sessionEvents.map(({ value, process }) => [value, nameOfProcess(process)]));
  const finalResponses = events.filter(({ index, type }) => index > end.index && type === "ok");

  const owners = new Map<string, OwnedZnode>();
  for (const { value } of finalResponses) {
    const { path, stat } = fieldsOf(value);
    const session = fieldsOf(stat)["ephemeralOwner"];
    const isEphemeral = typeof session === "string" && session !== noOwner;
    if (!isEphemeral || typeof path !== "string") continue;
    owners.set(path, { name: nodeName(path), session, client: clientBySession.get(session) });
  }
  return [...owners.values()];
}
