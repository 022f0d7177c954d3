import type { Event } from "../../model/index.ts";
import { type Zxid, formatZxid } from "../../model/zxid.ts";
import { PromiseCheck } from "../promise-check.ts";
import { EventReference } from "../recorded-events.ts";
import type { Verdict } from "../verdict.ts";
import { unknownOperation } from "./history/operation-kinds.ts";
import { readEvents } from "./history/read-events.ts";
import { showSteps } from "./history/show-steps.ts";
import type { Step } from "./history/steps.ts";
import type { ZookeeperHistory } from "./history/zookeeper-history.ts";
import { acknowledgedWrites } from "./promises/acknowledged-writes.ts";
import { ClientOrderCheck, type Happened } from "./promises/client-order.ts";
import { nameOf } from "./promises/describe.ts";
import { checkFinalReads } from "./promises/final-agreement.ts";
import { findLostWrites, type LostWrites } from "./promises/lost-writes.ts";
import { FutureCheck } from "./promises/never-from-the-future.ts";
import { checkSequentialNodes } from "./promises/sequential-nodes.ts";
import { SessionEndCheck } from "./promises/session-end.ts";
import { SessionOrderCheck, VersionOrderCheck } from "./promises/session-order.ts";
import { StalenessCheck } from "./promises/staleness.ts";
import { StatFieldsCheck } from "./promises/stat-fields.ts";
import { checkSyncedReads } from "./promises/synced-reads.ts";
import { writeOrder } from "./promises/write-order.ts";
import { type Contradiction, isPredictable, isServersOwn } from "./replay/attempt.ts";
import { eachSighting } from "./replay/implied-transactions.ts";
import { KnownWrites } from "./replay/known-writes.ts";
import { replayHistory } from "./replay/replay.ts";
import { WritesByZxid } from "./replay/writes-by-zxid.ts";
import { type MissedChange, missedChanges } from "./watches/changes-while-disconnected.ts";
import { watchedChanges } from "./watches/watched-changes.ts";
import { checkWatches } from "./watches/watches.ts";

export interface ZookeeperOptions {
  /** The staleness of a plain read, in ms, above which it is a violation. By default, staleness is only reported. */
  readonly staleMsMax?: number;
  /** How much earlier than its timeout a session may seem to expire, in ms; 1000 by default. */
  readonly expirySlackMs?: number;
}

/**
 * Judges what ZooKeeper promises its clients and gives a verdict for each promise. Takes O(n log n) time. See
 * model/sequential/znodes/history-form.ts for the form of the history.
 *
 * The check relies on the zxids of replies: a history that fits its zxids keeps the promises. `checkWritesBySearch`
 * does not need zxids. Promises that need them are `unknown` for a history without them. Throws InputError if the
 * history does not have the expected form.
 */
export function checkZookeeper(events: readonly Event[], options: ZookeeperOptions = {}): Verdict[] {
  return judgeZookeeper(readEvents(events), options);
}

/** Like `checkZookeeper`, for a history that was read before. */
export function judgeZookeeper(history: ZookeeperHistory, options: ZookeeperOptions = {}): Verdict[] {
  if (history.unknown !== undefined) throw unknownOperation(history.unknown);
  if (history.steps.some((step) => step.isAnswered) && history.steps.every((step) => step.zxid <= 0)) {
    return withoutZxids(history);
  }
  const { writes, reads } = promisesOfReplay();
  const multi = new PromiseCheck("multi", "The operations of a multi take effect together or not at all.");
  const ephemerals = new PromiseCheck("ephemerals", "An ephemeral znode lives as long as its session.");
  const missed = new Map<Step, readonly MissedChange[]>();
  const replay = replayHistory(history, {
    look: (step, tree) => {
      if (step.op === "setWatches") missed.set(step, missedChanges(step, tree));
    },
    wants: watchedChanges(history),
  });
  const isExplained = replay.contradictions.length === 0;
  const aboutMulti = replay.contradictions.some(({ because }) => because?.op === "multi");
  const shown = partsShown(aboutMulti ? history.steps : [], replay.acknowledged);
  const known = new KnownWrites(isExplained ? [] : history.positioned, isExplained ? [] : replay.happened);
  for (const found of replay.contradictions) {
    const contradiction = { ...found, because: found.because ?? lastWriteOf(found, known, history) };
    for (const promise of promisesOf(contradiction, { writes, reads, multi, ephemerals }, shown)) {
      report(promise, contradiction, replay.attempts);
    }
  }
  for (const { mention, isDoubtful } of replay.fromNowhere) {
    const { path, zxid, type, seenAt } = mention;
    const what = `event ${seenAt} shows that at zxid ${formatZxid(zxid)}`;
    const doubt = isDoubtful ? doubtAfter(replay.attempts) : undefined;
    reads.broken(
      `${what} ${path} was ${changeNames[type]}, which nobody asked for`,
      new EventReference(history.events, seenAt),
      [],
      doubt,
    );
  }
  const happened: Happened[] = [];
  for (const { candidate, place } of replay.happened) {
    writes.count("unanswered writes found to have happened");
    if (place.exact && place.guessed !== true) happened.push({ candidate, zxid: place.zxid });
  }
  // If the replay had to choose between explanations, the ends of sessions are only guesses.
  const ends = replay.choices.taken.length > 0 ? [] : replay.expired;
  const expiries = ends.map(({ session, place }) => ({ session, zxid: place.zxid, seenAt: place.seenAt }));
  const clientOrder = new ClientOrderCheck(happened);
  showSteps(history.positioned, [writeOrder(history, replay.acknowledged, writes), clientOrder.see]);
  clientOrder.checkUnanswered();
  const sessionOrder = new SessionOrderCheck();
  const versionOrder = new VersionOrderCheck(history);
  const future = new FutureCheck(history);
  const staleness = new StalenessCheck(history);
  const sessionEnds = new SessionEndCheck(history);
  showSteps(history.steps, [
    (step) => {
      if (step.readsTree && step.isAnswered) {
        if (isServersOwn(step.path))
          reads.count("compared with their own Stat only, as servers write them without a transaction");
        if (step.zxid >= history.floor) reads.checked();
        else if (step.zxid > 0) reads.count("older than the first write");
        else reads.notJudged("their replies have no zxid");
      }
      if (step.op === "multi" && step.hasPosition) multi.checked();
      if (step.hasPosition && !isPredictable(step)) writes.notJudged("a quota or a setting has refused them");
      if (step.outcome !== "ok") return;
      if (step.createsEphemeral) ephemerals.checked();
      else if (step.op === "multi")
        ephemerals.checked(
          step.operations.filter((part) => part.op === "create" && part.mode.startsWith("ephemeral")).length,
        );
    },
    sessionOrder.see,
    versionOrder.see,
    future.see,
    staleness.see,
    sessionEnds.see,
    new StatFieldsCheck(reads, writes).see,
  ]);
  sessionEnds.checkExpiries(expiries, options);
  const lost = isExplained ? noneLost : findLostWrites(history, replay, known);
  const final = checkFinalReads(history);
  /** A promise that only lost writes have broken is reported as their consequence. */
  const caused = (promise: PromiseCheck, verdict: Verdict): Verdict =>
    promise.isAbout(lost.replies) ? { ...verdict, sameCauseAs: "acknowledged-writes" } : verdict;
  return [
    acknowledgedWrites(history, lost),
    caused(
      writes,
      writes.verdict(
        "acknowledged writes have one order that fits real time and explains every answer",
        "writes",
      ),
    ),
    caused(reads, reads.verdict("reads show the tree at their zxid", "reads")),
    ...verdictsOfOrder(sessionOrder),
    clientOrder.promise.verdict(
      "a client's writes apply in the order in which it sent them",
      "pairs of writes",
    ),
    versionOrder.promise.verdict("the versions that a session sees never decrease", "pairs of answers"),
    future.promise.verdict("nothing is read before it is written", "answers"),
    checkSyncedReads(history),
    staleness.verdict(options),
    caused(multi, multi.verdict("a multi takes effect as a whole", "multis")),
    caused(
      ephemerals,
      ephemerals.verdict(
        "ephemeral nodes live as long as their session, and disappear in one step",
        "ephemeral nodes",
      ),
    ),
    sessionEnds.promise.verdict("no operation succeeds after the end of its session", "ended sessions"),
    checkSequentialNodes(history).verdict(
      "the numbers of sequential nodes are unique and increase",
      "sequential nodes",
    ),
    checkWatches(history, { ...replay, missed }).verdict(
      "watches report each change once and in order",
      "events",
    ),
    caused(final, final.verdict("all servers show the same at the end", "pairs of final reads")),
  ];
}

/** The promises that need no tree, so that it does not matter what unanswered writes did. */
export function checkOrderOfReplies(events: readonly Event[]): Verdict[] {
  return judgeOrderOfReplies(readEvents(events));
}

/** Like `checkOrderOfReplies`, for a history that was read before. */
export function judgeOrderOfReplies(history: ZookeeperHistory): Verdict[] {
  const { writes } = promisesOfReplay();
  showSteps(history.positioned, [writeOrder(history, new WritesByZxid(history.positioned), writes)]);
  const [sessionOrder, future, staleness] = [
    new SessionOrderCheck(),
    new FutureCheck(history),
    new StalenessCheck(history),
  ];
  const sessionEnds = new SessionEndCheck(history);
  showSteps(history.steps, [sessionOrder.see, future.see, staleness.see, sessionEnds.see]);
  sessionEnds.checkExpiries([], {});
  return [
    writes.verdict("acknowledged writes have one order that fits real time", "writes"),
    ...verdictsOfOrder(sessionOrder),
    future.promise.verdict("nothing is read before it is written", "answers"),
    checkSyncedReads(history),
    staleness.verdict({}),
    sessionEnds.promise.verdict("no operation succeeds after the end of its session", "ended sessions"),
  ];
}

function verdictsOfOrder({ sameServer, acrossServers }: SessionOrderCheck): Verdict[] {
  return [
    sameServer.verdict("a session never sees older data than before", "pairs of replies"),
    acrossServers.verdict("a session that moves never sees older data than before", "moves"),
  ];
}

const noneLost: LostWrites = { lost: [], replies: new Set() };

/** The write that an answer contradicts if its node is gone: the deletion, or the end of the session. */
function lastWriteOf(
  { step, path, ephemeralOwner }: Contradiction,
  known: KnownWrites,
  { closings }: ZookeeperHistory,
): Step | undefined {
  const last = known.lastOf(path, step.zxid)?.step;
  const closing = closings.find(({ session, outcome }) => session === ephemeralOwner && outcome === "ok");
  return closing !== undefined && closing.zxid > (last?.zxid ?? 0) ? closing : last;
}

const changeNames = {
  created: "created",
  deleted: "deleted",
  data: "given other data",
  children: "given other children",
} as const;

interface Promises {
  readonly writes: PromiseCheck;
  readonly reads: PromiseCheck;
  readonly multi: PromiseCheck;
  readonly ephemerals: PromiseCheck;
}

/** For each multi, by its zxid: the paths that reads have shown as the multi left them. */
function partsShown(
  steps: readonly Step[],
  acknowledged: WritesByZxid,
): ReadonlyMap<Zxid, ReadonlySet<string>> {
  const shown = new Map<Zxid, Set<string>>();
  for (const step of steps) {
    if (step.isWrite || step.outcome !== "ok") continue;
    eachSighting(step, (path, stat) => {
      if (acknowledged.at(stat.mzxid)?.op !== "multi") return;
      const paths = shown.get(stat.mzxid);
      if (paths === undefined) shown.set(stat.mzxid, new Set([path]));
      else paths.add(path);
    });
  }
  return shown;
}

/** The promises that an unexplained answer breaks: that of its operation, and that of its subject. */
function promisesOf(
  { step, path, because, ephemeralOwner }: Contradiction,
  all: Promises,
  shown: ReadonlyMap<Zxid, ReadonlySet<string>>,
): PromiseCheck[] {
  const broken = [step.isWrite ? all.writes : all.reads];
  const others = because?.op === "multi" ? [...(shown.get(because.zxid) ?? [])] : [];
  if (step.op === "multi" || others.some((other) => other !== path)) broken.push(all.multi);
  if (ephemeralOwner !== undefined) broken.push(all.ephemerals);
  return broken;
}

function doubtAfter(attempts: number): string {
  return `none of ${attempts} ways of working in unanswered writes explains it, others were left untried`;
}

function report(promise: PromiseCheck, contradiction: Contradiction, attempts: number): void {
  const { step, path, expected, found, because } = contradiction;
  const at = path === step.path ? "" : ` on ${path}`;
  const why = because === undefined || because === step ? "" : `, given ${nameOf(because)}`;
  promise.broken(
    `${nameOf(step)} at zxid ${formatZxid(step.zxid)} answered ${found}${at}; expected ${expected}${why}`,
    step.reply,
    [step.invocation, because?.invocation, because?.completion],
    contradiction.isDoubtful ? doubtAfter(attempts) : undefined,
  );
}

/** The verdicts on a history whose replies have no zxids. */
function withoutZxids(history: ZookeeperHistory): Verdict[] {
  const versionOrder = new VersionOrderCheck(history);
  const sessionEnds = new SessionEndCheck(history);
  showSteps(history.steps, [versionOrder.see, sessionEnds.see]);
  sessionEnds.checkExpiries([], {});
  const { writes, reads } = promisesOfReplay();
  const { sameServer, acrossServers } = new SessionOrderCheck();
  const unknown = ({ name, meaning }: PromiseCheck): Verdict => ({
    name,
    meaning,
    verdict: "unknown",
    detail: "no reply carries a zxid; the search without zxids can judge it",
  });
  return [
    ...[writes, reads, sameServer, acrossServers].map(unknown),
    versionOrder.promise.verdict("the versions that a session sees never decrease", "pairs of answers"),
    checkSequentialNodes(history).verdict(
      "the numbers of sequential nodes are unique and increase",
      "sequential nodes",
    ),
    sessionEnds.promise.verdict("no operation succeeds after the end of its session", "ended sessions"),
    checkFinalReads(history).verdict("all servers show the same at the end", "pairs of final reads"),
  ];
}

function promisesOfReplay(): { readonly writes: PromiseCheck; readonly reads: PromiseCheck } {
  return {
    writes: new PromiseCheck(
      "writes-linearizable",
      "All writes take effect one after the other, each between its request and its answer.",
    ),
    reads: new PromiseCheck(
      "reads-from-snapshot",
      "An answer shows all znodes as they were after the last transaction that its server had applied.",
    ),
  };
}
