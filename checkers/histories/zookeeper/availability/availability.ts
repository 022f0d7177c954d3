import {
  type EnsembleTimeouts,
  type Event,
  type ServerName,
  parseServiceFact,
} from "../../../../model/index.ts";
import { maxBy } from "../../../support/collections.ts";
import { unknownBlame } from "../../../verdicts/blame.ts";
import type { GuaranteeCheck } from "../../../verdicts/guarantee-check.ts";
import { type Recovery, describeRecoveries, summarizeRecoveries } from "../../../verdicts/recoveries.ts";
import { seconds } from "../../../verdicts/sentences/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";
import { type Duty, dutiesOf } from "./duties.ts";
import { type MachineDelay, MachineDelays, doubtAbout, longWait } from "./machine-delays.ts";
import { situationsIn } from "./situations.ts";
import { lengthMs, partsWithin } from "./spans.ts";
import { type WriteWait, retryMs, writeWaitsIn } from "./write-waits.ts";
import { beginCheck } from "../../../verdicts/checks/index.ts";

/** The settings that a history states; undefined if it has none, and so cannot be judged by its times. */
export function timeoutsIn(events: readonly Event[]): EnsembleTimeouts | undefined {
  for (const event of events) {
    const fact = parseServiceFact(event);
    if (fact?.f === "timeouts") return fact;
  }
  return undefined;
}

/** FastLeaderElection.finalizeWait: how long a server waits for a better vote. */
const finalizeWaitMs = 200;

/**
 * The longest time that ZooKeeper's code can wait for, after the last fault:
 *
 *     syncLimit     A follower notices that its leader is silent, or a leader that its quorum is (the
 *                   timeouts of their sockets).
 *     an election   A server repeats its vote, and waits for a better one (lookForLeader). Its interval
 *                   doubles only while it waits, and the next line ends that.
 *     initLimit     That round fails, because a vote came from a server that has since gone or changed its
 *                   mind (Leader.getEpochToPropose, Learner.connectToLeader).
 *     an election
 *     initLimit     The followers synchronize. A SNAP of any size must fit, or they would give up.
 *
 * An observer sleeps before it joins, and may lose another initLimit to a silent observer master. cnxTimeout
 * is not here: since ZOOKEEPER-3756, an attempt to reach a silent peer holds up no other vote.
 */
export function recoveryBoundMs(
  timeouts: Omit<EnsembleTimeouts, "servers" | "voters">,
  isVoter: boolean,
): number {
  const { initLimitMs, syncLimitMs, maxNotificationIntervalMs, observerDelayMs } = timeouts;
  const electionMs = Math.min(maxNotificationIntervalMs, initLimitMs) + finalizeWaitMs;
  const votersMs = syncLimitMs + 2 * (electionMs + initLimitMs);
  return votersMs + (isVoter ? 0 : initLimitMs + observerDelayMs) + retryMs;
}

/** The part of a wait that counts from one event. */
interface Outage {
  readonly since: Event;
  readonly ms: number;
  /** What the settings allow, and what the backoff after a fault of a link adds. */
  readonly settingsMs: number;
  readonly backoffMs: number;
  readonly machine: MachineDelay;
  /** True if the server had refused a client, and this part ends with its first response. */
  readonly isRecovery: boolean;
}

/** Each wait for a write, with its outages. It has none while its server need not answer. */
function* outagesIn(
  events: readonly Event[],
  timeouts: EnsembleTimeouts,
): Generator<readonly [WriteWait, readonly Outage[]]> {
  const situations = situationsIn(events, timeouts);
  const duties = new Map<ServerName, readonly Duty[]>(
    timeouts.servers.map((server) => [server, dutiesOf(server, situations, timeouts)]),
  );
  const delays = new MachineDelays(events);
  for (const wait of writeWaitsIn(events)) {
    const { server, spans, last, wasRefused, isAnswered } = wait;
    const dueParts = spans.flatMap((span) => partsWithin(duties.get(server) ?? [], span));
    const settingsMs = recoveryBoundMs(timeouts, timeouts.voters.includes(server));
    const outages = [...Map.groupBy(dueParts, ({ since }) => since)].map(([since, parts]): Outage => {
      const ms = lengthMs(parts);
      const isRecovery = wasRefused && isAnswered && parts.at(-1)!.untilNs === last.time;
      // Nearly all waits are the latency of one write, and need no explanation.
      const machine = delays.during(isRecovery || ms > settingsMs ? parts : []);
      return { since, ms, settingsMs, backoffMs: longestBackoffMs(parts), machine, isRecovery };
    });
    yield [wait, outages];
  }
}

/** A backoff excuses only the time that the wait spends in it, and nothing before it. */
function longestBackoffMs(parts: readonly Duty[]): number {
  const backoffs = parts.filter(({ fromNs, retriedAtNs }) => retriedAtNs > fromNs);
  const spentMs = ({ fromNs, retriedAtNs }: Duty): number =>
    lengthMs(partsWithin(parts, { fromNs, untilNs: retriedAtNs }));
  return Math.max(0, ...backoffs.map(spentMs));
}

function boundMsOf({ settingsMs, backoffMs, machine }: Outage): number {
  return settingsMs + backoffMs + machine.measuredMs;
}

/** An outage that exceeds its bound counts even if it never ends. */
function recoveriesAmong(outages: readonly Outage[]): readonly Recovery[] {
  return outages
    .filter((outage) => outage.isRecovery || outage.ms > boundMsOf(outage))
    .map((outage) => ({ ms: Math.round(outage.ms), boundMs: Math.round(boundMsOf(outage)) }));
}

/** How long each server took to answer writes again, whenever it had refused a client. */
export function recoveriesIn(events: readonly Event[], timeouts: EnsembleTimeouts): readonly Recovery[] {
  return Array.from(outagesIn(events, timeouts), ([, outages]) => recoveriesAmong(outages)).flat();
}

/**
 * Checks that a server answers writes in time, counted from the moment when it and a quorum have no fault and
 * listen (README.md). O(n log n + changes × servers³).
 */
export function checkAvailability(events: readonly Event[], timeouts: EnsembleTimeouts): Verdict {
  const check = beginCheck("availability");
  const recoveries: Recovery[] = [];
  for (const [wait, outages] of outagesIn(events, timeouts)) {
    for (const outage of outages) judge(check, wait, outage, timeouts);
    const uncountedMs = lengthMs(wait.spans) - (maxBy(outages, ({ ms }) => ms)?.ms ?? 0);
    if (uncountedMs > timeouts.initLimitMs) check.tolerate("outages during faults");
    recoveries.push(...recoveriesAmong(outages));
  }
  const times = summarizeRecoveries(recoveries);
  const what = `servers without a fault answer within ${seconds(recoveryBoundMs(timeouts, true))}`;
  return check.verdict(what, "waits", undefined, times === undefined ? "" : `; ${describeRecoveries(times)}`);
}

/**
 * The machine's delay is an upper bound: a thread may have queued while the others slept on a timeout anyway.
 * So it can hide a real stall, and an outage passes only if the machine has added at most this share.
 */
const machineShareMax = 0.5;

function judge(check: GuaranteeCheck, wait: WriteWait, outage: Outage, timeouts: EnsembleTimeouts): void {
  const { since, ms, settingsMs, backoffMs, machine } = outage;
  const boundMs = settingsMs + backoffMs;
  check.checked(1, wait.server);
  if (ms > boundMs + Math.min(machine.measuredMs, machineShareMax * boundMs)) {
    const { server, first, last } = wait;
    check.broken({
      kind: "unavailable",
      details: { server, ...longWait(ms, boundMs, machine) },
      at: last,
      with: [since.time > first.time ? since : first],
      blame: unknownBlame,
      doubt: doubtAbout(ms - boundMs, machine),
    });
  } else if (ms > boundMs) check.tolerate("outages on a busy machine", 1, wait.server);
  else if (ms > settingsMs) check.tolerate("waits for a retransmission");
  else if (ms > timeouts.initLimitMs) check.tolerate("long waits for a write");
}
