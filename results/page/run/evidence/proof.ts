import type { DetailsOf } from "../../../../checkers/verdicts/sentences/index.ts";
import { messageOf } from "../../../../model/errors.ts";
import { type Finding, sourceOf } from "../../../../model/findings/index.ts";
import type { Event } from "../../../../model/history/index.ts";
import { noRow, notCompleted } from "../history/operations.ts";
import type { History } from "../history/history.ts";
import { clientName, clientOfEvent } from "../timeline/groups.ts";
import type { Focus, Period } from "../timeline/time-window.ts";
import type { OpenedIncident } from "./opened-incident.ts";

/*
 * Places an incident on the timeline. There are two time origins: events and findings have the history's
 * time, while operations and all results here count from the timeline's start, `originNs`.
 */

/** An operation's row in the operation table. */
type Row = number;

/** An operation of a proof, or an event outside of any, such as a watch event or a claim to lead. */
export interface ProofStep {
  /** `noRow` for an event that is no operation. */
  readonly row: Row;
  /** The request, the response, or both; never empty. */
  readonly events: readonly Event[];
}

/** An opened incident, with what the history shows of its evidence. */
export interface Proof extends OpenedIncident {
  readonly steps: readonly ProofStep[];
  /** Why the events could not be read. */
  readonly problem?: string;
  /** The first event that cannot be explained. */
  readonly unexplained: Event | undefined;
  /** The numbers that the reader sees for the operations, from 1. */
  readonly numbers: ReadonlyMap<Row, number>;
  /** An operation in each lane that must be in view. */
  readonly rowsInView: readonly Row[];
  /** Undefined if nothing dates the incident. */
  readonly startNs: number | undefined;
  readonly focus: Focus | undefined;
}

/** Reads the events of the evidence. If that fails, the rest can still be shown. */
export async function readProof(
  opened: OpenedIncident,
  history: History,
  clients: readonly string[] | undefined,
): Promise<Proof> {
  const { violation, evidence } = opened;
  try {
    const indexes = [...unansweredIn(evidence), ...evidence.events.slice(-eventsMax)];
    const events = violation?.events ?? (await history.eventsWith(indexes));
    return proofOf(opened, await withRequests(events, history), history, clients);
  } catch (error) {
    return { ...proofOf(opened, violation?.events ?? [], history, clients), problem: messageOf(error) };
  }
}

/** Of a longer proof, the page shows the last events, which complete it. */
const eventsMax = 60;

/** The invocations of the operations without a response that decide a proof. */
function unansweredIn({ kind, details }: Finding): readonly number[] {
  if (kind !== "not-linearizable") return [];
  const { unanswered = [] } = (details ?? {}) as Partial<DetailsOf<typeof kind>>;
  return unanswered.map(({ invocation }) => invocation.index);
}

/** A proof may have only the response of an operation, while its sentence names the request. */
async function withRequests(events: readonly Event[], history: History): Promise<readonly Event[]> {
  const lacking = stepsOf(events, history)
    .filter(({ row, events: [first] }) => row !== noRow && first!.type !== "invoke")
    .map(({ row }) => history.operations.index(row));
  return [...events, ...(await history.eventsWith(lacking))].sort((a, b) => a.index - b.index);
}

function proofOf(
  opened: OpenedIncident,
  events: readonly Event[],
  history: History,
  clients: readonly string[] | undefined,
): Proof {
  const steps = stepsOf(events, history);
  const rows = steps.map(({ row }) => row).filter((row) => row !== noRow);
  const unexplained = unexplainedEvent(opened, events);
  const seen = focusOf(opened, steps, unexplained, history);
  const { startNs: recordedNs } = opened.incident;
  const startNs = recordedNs === undefined ? seen?.timeNs : recordedNs - history.read.originNs;
  return {
    ...opened,
    steps,
    unexplained,
    numbers: new Map(rows.map((row, position) => [row, position + 1])),
    rowsInView: steps
      .map(({ row, events: [first] }) => (row === noRow ? lastRowOfClient(first!, history, clients) : row))
      .filter((row) => row !== noRow),
    startNs,
    focus: opened.isAtStart && startNs !== undefined ? fromStart(seen, startNs) : seen,
  };
}

function stepsOf(events: readonly Event[], history: History): readonly ProofStep[] {
  const steps: { readonly row: Row; readonly events: Event[] }[] = [];
  for (const event of events) {
    const row = history.rowOf(event);
    const step = row === noRow ? undefined : steps.find((each) => each.row === row);
    if (step === undefined) steps.push({ row, events: [event] });
    else step.events.push(event);
  }
  return steps;
}

/** The events of a finding on a disk are correct: they say what the disk should have. */
function unexplainedEvent(
  { violation, evidence }: OpenedIncident,
  events: readonly Event[],
): Event | undefined {
  if (violation !== undefined) return violation.earliest;
  if (sourceOf(evidence.kind) === "disks") return undefined;
  return events.findLast(({ time }) => time === evidence.timeNs);
}

/** An event that is no operation has no lane. So this finds the latest operation of its session or client. */
function lastRowOfClient(event: Event, history: History, clients: readonly string[] | undefined): Row {
  const { operations, sessions, processes, read } = history;
  const session = event.session === undefined ? -1 : sessions.indexOf(event.session);
  const client = clientOfEvent(event, clients);
  const isOfClient = Array.from(
    { length: processes.length },
    (_, number) => clientName(processes.at(number), clients) === client,
  );
  const timeNs = event.time - read.originNs;
  // Without a match, `findLastIndex` gives -1, which is `noRow`.
  return operations.invocation.findLastIndex(
    (_, row) =>
      operations.start(row) <= timeNs &&
      (operations.session(row) === session || isOfClient[operations.process(row)]!),
  );
}

/** Finds evidence in time by its events, its messages, its time or its transaction. */
function focusOf(
  { evidence, messages }: OpenedIncident,
  steps: readonly ProofStep[],
  unexplained: Event | undefined,
  { operations, read }: History,
): Focus | undefined {
  const seenNs = evidence.timeNs === undefined ? undefined : evidence.timeNs - read.originNs;
  const event = unexplained ?? steps.at(-1)?.events.at(-1);
  if (event !== undefined) {
    const timeNs = seenNs ?? event.time - read.originNs;
    // An operation without a response may last to the end of the history.
    const times = steps.flatMap(({ row, events: [first] }) =>
      row === noRow || operations.completion[row] === notCompleted
        ? [first!.time - read.originNs]
        : [operations.start(row), operations.end(row)],
    );
    return { ...periodAround([timeNs, ...times]), timeNs, event };
  }

  const wrongMessage = messages.find(({ isUnexplained }) => isUnexplained === true);
  if (wrongMessage !== undefined) {
    const toRunTime = (seconds: number): number => seconds * 1e9 - read.originNs;
    return {
      ...periodAround(messages.map(({ time }) => toRunTime(time))),
      timeNs: toRunTime(wrongMessage.time),
    };
  }

  if (seenNs === undefined) return undefined;
  return focusAround(seenNs, sourceOf(evidence.kind) === "messages" ? exchangeNs : recoveryNs);
}

/** The deepest evidence may be later than the incident's start. The period then has both. */
function fromStart(seen: Focus | undefined, startNs: number): Focus {
  if (seen === undefined) return focusAround(startNs, recoveryNs);
  if (seen.timeNs <= startNs) return seen;
  const both = periodAround([startNs, seen.timeNs]);
  return { from: Math.min(seen.from, both.from), to: Math.max(seen.to, both.to), timeNs: startNs };
}

function focusAround(timeNs: number, marginNs: number): Focus {
  return { from: timeNs - marginNs, to: timeNs + marginNs, timeNs };
}

/** A server goes wrong in a fault or in the recovery after it, which take seconds. */
const recoveryNs = 5e9;
/** Servers answer each other within this time. */
const exchangeNs = 5e7;

/** A margin is this share of its period. The minimum gives a single moment a width. */
const marginShare = 0.4;
const marginNsMin = 2e6;

/** The period with these times, and a margin on both sides. */
export function periodAround(times: readonly number[]): Period {
  const from = Math.min(...times);
  const to = Math.max(...times);
  const margin = Math.max(marginNsMin, (to - from) * marginShare);
  return { from: from - margin, to: to + margin };
}
