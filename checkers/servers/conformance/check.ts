import {
  type Finding,
  type MessageEvent,
  formatCount,
  makeZxid,
  serverName,
  successorOf,
} from "../../../model/index.ts";
import { sumBy } from "../../support/collections.ts";
import { describeFinding, completeReport } from "../../verdicts/sentences/index.ts";
import { type Verdict, violatedWith } from "../../verdicts/verdict.ts";
import { nsPerMs } from "../../support/time-units.ts";
import { checkBroadcast, isBroadcast } from "./broadcast-rules.ts";
import { type Deviation, type WrongMessage, messagesAround } from "./deviation.ts";
import { validateMessages, type ValidationOptions } from "./validation.ts";
import { parseZxid } from "./zxids.ts";
import { type LearnerConnection, collectLinks } from "./links.ts";
import { declared } from "../../verdicts/checks/index.ts";
import { conclude, unexplained } from "../../verdicts/conclude.ts";

/** What is known about an ensemble besides its messages. */
export interface ConformanceOptions extends ValidationOptions {
  /** The number of voting servers; they are numbered from 1. */
  readonly voters: number;
  /** The start of the run on the messages' clock, in ms; the time of the first message by default. */
  readonly zeroMs?: number;
  /** The point after which the model no longer applies, such as a change of the ensemble's members. */
  readonly end?: RecordEnd;
}

/** The moment from which the recorded messages can no longer be compared with the model. */
export interface RecordEnd {
  /** On the clock of the messages. */
  readonly timeMs: number;
  /** A clause: "the members of the ensemble changed". */
  readonly reason: string;
}

/**
 * Checks whether the recorded messages of a run are a behaviour of the Zab model. The model cannot continue
 * after a deviation, so later messages are checked by the rules of the broadcast alone. `events` may be in
 * any order. The model has no observers. For them, it only checks when a leader sends its new epoch, and the
 * mode of the synchronization. Votes, pings and the messages about sessions are not checked.
 */
export function checkConformance(events: readonly MessageEvent[], options: ConformanceOptions): Verdict {
  const { sorted, moved } = withGreetingsInOrder(events.toSorted((one, other) => one.timeMs - other.timeMs));
  const zeroMs = options.zeroMs ?? sorted[0]?.timeMs ?? 0;

  const phases = checkInPhases(sorted, options);
  const { end, byModel, byRules } = phases;
  byModel.tolerated.add("late greetings", moved);
  const tolerated = byModel.tolerated.field;
  const deviations = [byModel.deviation, ...(byRules?.deviations ?? [])].filter(
    (found) => found !== undefined,
  );

  const steps = countSteps(phases);
  const recorded = sorted.filter(({ action }) => action === "pass").length;
  const examined = byModel.checked + (byRules?.checked ?? 0);
  const coverage = { examined, skipped: recorded - examined };
  const counts = countsOf(phases, coverage.skipped);

  const detail =
    `${formatCount(steps)} steps of the model explain ${formatCount(byModel.checked)} messages between the servers` +
    `${describeEnd(findEnd(sorted, "undecoded") ?? end, zeroMs)}.${describeRest(byRules?.checked ?? 0, coverage.skipped)}`;
  // The sentence says why the model has stopped, even before its first step.
  const report = {
    ...declared("follows-zab"),
    cover: undefined,
    detail,
    covered: steps,
    coverage,
    ...tolerated,
    counts,
  };

  const [deviation] = deviations;
  if (deviation !== undefined) {
    const findings = deviations.map((deviation) => asFinding(deviation, zeroMs, options.firstCounter));
    const failure = violatedWith(describeFinding(findings[0]!));
    return conclude({ ...report, failure, findings, messages: messagesAround(sorted, deviation, zeroMs) });
  }
  const isUndecoded = sorted.some(({ action }) => action === "undecoded");
  return conclude({ ...report, ...(isUndecoded && unexplained(detail)) });
}

interface Phases {
  /** Where the model had to stop even without a deviation. */
  readonly end: RecordEnd | undefined;
  readonly byModel: ReturnType<typeof validateMessages>;
  /** Undefined if the middle part of the picture at `checkInPhases` is empty. */
  readonly byRules: ReturnType<typeof checkBroadcast> | undefined;
}

/**
 * Divides the messages between the two checks:
 *
 *     |---- the model ----|---- the rules of the broadcast ----|---- not checked ----|
 *            first deviation or dropped                  first undecoded
 *            message, or `options.end`                   message
 */
function checkInPhases(sorted: readonly MessageEvent[], options: ConformanceOptions): Phases {
  const reliableEnd = findEnd(sorted, "undecoded");
  const [end] = [reliableEnd, findEnd(sorted, "drop"), options.end]
    .filter((candidate) => candidate !== undefined)
    .toSorted((a, b) => a.timeMs - b.timeMs);
  const forModel = eventsBefore(sorted, end);
  const byModel = validateMessages(forModel, options.voters, options);

  // `forModel` and `reliable` are both prefixes of `sorted`, so a position means the same message in each.
  const restFrom = byModel.deviation === undefined ? forModel.length : byModel.deviation.at + 1;
  const reliable = eventsBefore(sorted, reliableEnd);
  const byRules =
    restFrom < reliable.length
      ? checkBroadcast(reliable, restFrom, options.voters, byModel.tolerated)
      : undefined;
  return { end, byModel, byRules };
}

function countSteps({ byModel }: Phases): number {
  return sumBy(byModel.stepCounts.values(), (count) => count);
}

/** The verdict's statistics, in the order in which reports show them. */
function countsOf(phases: Phases, skipped: number): Record<string, number> {
  const { byModel, byRules } = phases;
  const counts: Record<string, number> = {
    messages: byModel.checked,
    steps: countSteps(phases),
    "choices of DIFF, TRUNC or SNAP": byModel.syncModes,
  };
  if (byRules !== undefined) counts["by the rules of the broadcast"] = byRules.checked;
  counts["not checked"] = skipped;
  return counts;
}

function eventsBefore(events: readonly MessageEvent[], end: RecordEnd | undefined): readonly MessageEvent[] {
  return end === undefined ? events : events.filter(({ timeMs }) => timeMs < end.timeMs);
}

function describeEnd(end: RecordEnd | undefined, zeroMs: number): string {
  if (end === undefined) return "";
  return `, up to ${((end.timeMs - zeroMs) / 1000).toFixed(1)} s, when ${end.reason}`;
}

/** Describes the messages that were not compared with the model. */
function describeRest(byRules: number, skipped: number): string {
  const rest =
    byRules === 0
      ? ""
      : ` Another ${formatCount(byRules)} keep the rules of the broadcast: order, and a quorum for each commit.`;
  return skipped === 0 ? rest : `${rest} Not checked: ${formatCount(skipped)} others, such as votes.`;
}

/** The severity is only `anomaly`: a server can deviate from the protocol without harming any client. */
function asFinding({ server, event, wrong }: Deviation, zeroMs: number, firstCounter?: number): Finding {
  const { kind } = wrong;
  // What a synchronization must contain follows from the histories of both servers, and either may have
  // changed.
  const isAboutBoth = kind === "sync-omits-transactions" || kind === "sync-keeps-transactions";
  const timeMs = event.timeMs - zeroMs;
  return {
    ...completeReport("sender", { server, timeMs }, wrong),
    severity: "anomaly",
    blame: isAboutBoth
      ? { oneOf: [serverName(event.from), serverName(event.to)] }
      : { all: [serverName(server)] },
    timeNs: timeMs * nsPerMs,
    ...affectedZxids(event, wrong, firstCounter),
    events: [],
  };
}

/** The transactions that a deviation is about; empty if it is only about the handshake. */
function affectedZxids(
  event: MessageEvent,
  { details }: WrongMessage,
  firstCounter: number | undefined,
): Pick<Finding, "zxid" | "lastZxid"> {
  if ("kept" in details) {
    // A follower has lost transactions by TRUNC. The range has those in the epoch of the last one. If it had
    // 2:5 and kept 2:3, these are 2:4 to 2:5. If it kept 1:9, they are 2:1 to 2:5.
    const lastZxid = makeZxid(...details.zxid);
    return { zxid: successorOf(makeZxid(...details.kept), lastZxid, firstCounter), lastZxid };
  }
  return isBroadcast(event) ? { zxid: makeZxid(...parseZxid(event.zxid ?? "0")) } : {};
}

/** The first event after which the record no longer shows what the servers received. */
function findEnd(events: readonly MessageEvent[], action: "undecoded" | "drop"): RecordEnd | undefined {
  const event = events.find((each) => each.action === action);
  if (event === undefined) return undefined;

  const { timeMs } = event;
  const sender = serverName(event.from);
  const receiver = serverName(event.to);
  if (action === "drop")
    return { timeMs, reason: `a message from ${sender} to ${receiver} was dropped on purpose` };
  return { timeMs, reason: `${sender} sent ${receiver} what cannot be decoded` };
}

/**
 * The record shows a message when it arrives. After a partition, a greeting can arrive although its sender
 * has long joined somebody else. This moves such a message back to where it can have been sent. For example:
 *
 *     recorded   s1 greets s3, s1 follows s3, [s1 greets s2], s1 acknowledges to s3
 *     result     [s1 greets s2], s1 greets s3, s1 follows s3, s1 acknowledges to s3
 *
 * Here the connection to s3 has *overtaken* the late one to s2.
 */
function withGreetingsInOrder(events: readonly MessageEvent[]): { sorted: MessageEvent[]; moved: number } {
  const links = [...collectLinks(events).values()];
  const ordered = [...events];
  let moved = 0;
  for (const [index, link] of links.entries()) {
    if (!isAbandoned(link)) continue;
    const overtaking = firstOvertaking(link, links.slice(0, index));
    if (overtaking === undefined) continue;
    // The links are in the order of their greetings, so earlier moves have not shifted this greeting.
    const greeting = ordered.splice(link.begin, 1);
    ordered.splice(ordered.indexOf(events[overtaking.begin]!), 0, ...greeting);
    moved++;
  }
  return { sorted: ordered, moved };
}

/**
 * The first connection that the learner must have made after this one, although the record shows it before.
 */
function firstOvertaking(
  late: LearnerConnection,
  recordedBefore: readonly LearnerConnection[],
): LearnerConnection | undefined {
  const lastSurelyEarlier = recordedBefore.findLastIndex((link) => surelyPrecedes(link, late));
  return recordedBefore.slice(lastSurelyEarlier + 1).find((link) => hasOvertaken(link, late));
}

/**
 * The learner of `late` cannot have connected before its leader's term, or before its own previous connection
 * to that leader. True if `link` is such a limit.
 */
function surelyPrecedes(link: LearnerConnection, late: LearnerConnection): boolean {
  // On this link, the leader of `late` still followed another server.
  if (link.leader !== late.leader) return link.learner === late.leader;
  const isOfOtherTerm = link.epoch !== undefined && link.epoch !== late.epoch;
  const isPreviousConnection = link.learner === late.learner && link.number < late.number;
  return isOfOtherTerm || isPreviousConnection;
}

/** True if the learner of `late` leads or follows on `link`, and must have sent its greeting before that. */
function hasOvertaken(link: LearnerConnection, late: LearnerConnection): boolean {
  const isOfLearner = link.learner === late.learner || link.leader === late.learner;
  if (!isOfLearner || isAbandoned(link)) return false;
  const outlastsGreeting = link.end > late.begin;
  // A greeting that was sent after this connection would name at least its epoch as accepted.
  const hasNewerEpoch = (link.epoch ?? 0) > late.acceptedEpoch;
  return outlastsGreeting || hasNewerEpoch;
}

/** The learner sends nothing but its greeting. */
function isAbandoned({ begin, end }: LearnerConnection): boolean {
  return begin === end;
}
