import type { BarrierRecording } from "./barrier.ts";
import type { TrueCall } from "./recorder.ts";

/* Decides a barrier by its definition: it tries every way to put the passages of its participants into rounds. */

/** Somebody who makes calls, and the losses that have hit it. */
interface Participant {
  readonly calls: readonly TrueCall[];
  readonly losses: readonly Loss[];
  /** The last calls of its processes for which a loss is reported, however late. */
  readonly lastBeforeReport?: readonly TrueCall[];
}

interface Loss {
  readonly noticedAt: number;
  /** From when on nobody waits for it, and from when on it fills no place. */
  readonly departsAt: number;
  readonly vanishesAt: number;
  /** Whether its next entry takes the old place. */
  readonly keepsPlace: boolean;
}

/** Infinity is the time of what does not happen. */
interface Passage {
  readonly name: string;
  readonly arrivesAt: number;
  /** Its round, if it has one, must be full by then. */
  readonly fullBy: number;
  readonly hasPassed: boolean;
  readonly departsAt: number;
  readonly exitsAt: number;
}

/** Whether the true participants have kept the rules, given when their sessions have truly ended. */
export function isBarrierLegal({ calls, losses, size }: BarrierRecording): boolean {
  const participants = [...Map.groupBy(withEffect(calls), ({ client }) => client)].map(([client, own]) => ({
    calls: own,
    losses: losses
      .filter((loss) => loss.client === client)
      .map(({ at, noticedAt }) => ({ noticedAt, departsAt: at, vanishesAt: at, keepsPlace: false })),
  }));
  return areLegal(participants, size);
}

/**
 * Whether any correct barrier can have left the same history, if it reports its losses. This uses only what the
 * history shows. A report may come long before or after its loss.
 */
export function hasLegalBarrierReading(recording: BarrierRecording): boolean {
  const byProcess = Map.groupBy(withEffect(recording.calls), ({ process }) => process);
  const pieces = [...byProcess.values()]
    .flatMap(piecesOf)
    .sort((a, b) => a.calls[0]!.begin - b.calls[0]!.begin);
  return chainsOf(pieces).some((chains) =>
    product(chains.map((chain) => participantsOf(chain, recording))).some((all) =>
      areLegal(all, recording.size),
    ),
  );
}

/** Calls of one process. It begins another piece if it enters while it is inside, because another may leave for it. */
interface Piece {
  readonly calls: readonly TrueCall[];
  readonly isFirst: boolean;
  /** When the next piece begins. */
  readonly until: number;
}

function piecesOf(calls: readonly TrueCall[]): Piece[] {
  const entersAgain = (at: number): boolean =>
    calls[at]!.f === "enter" && calls[at - 1]!.f === "enter" && calls[at - 1]!.outcome === "ok";
  const starts = [...calls.keys()].filter((at) => at === 0 || entersAgain(at));
  return starts.map((start, number) => {
    const end = starts[number + 1] ?? calls.length;
    return { calls: calls.slice(start, end), isFirst: start === 0, until: calls[end]?.begin ?? Infinity };
  });
}

/** The participants that a chain can be. After each loss, it may or may not get its old place again. */
function participantsOf(chain: readonly Piece[], { losses, spelling }: BarrierRecording): Participant[] {
  const calls = chain.flatMap((piece) => piece.calls);
  const reports = losses.filter(({ reported, noticedAt }) =>
    chain.some((piece) => reported.includes(piece.calls[0]!.process) && noticedAt <= piece.until),
  );
  // An entry that is sent again in another session shows a loss, too.
  const renewals = calls.filter((call, at) => spelling.hasSessions && isRenewal(calls[at - 1], call));
  const times = new Set([
    ...reports.map(({ noticedAt }) => noticedAt),
    ...renewals.map(({ begin }) => begin),
  ]);
  const choices = [...times].map((noticedAt) =>
    [false, true].map((keepsPlace) => ({
      noticedAt,
      departsAt: -Infinity,
      vanishesAt: Infinity,
      keepsPlace,
    })),
  );
  const lastBeforeReport = chain
    .map((piece) => piece.calls.at(-1)!)
    .filter(
      ({ process, end, outcome }) =>
        outcome === "timed out" &&
        reports.some(({ reported, noticedAt }) => end < noticedAt && reported.includes(process)),
    );
  return [...product(choices)].map((chosen) => ({ calls, losses: chosen, lastBeforeReport }));
}

function isRenewal(last: TrueCall | undefined, call: TrueCall): boolean {
  return last?.f === "enter" && last.outcome !== "ok" && call.f === "enter" && call.session !== last.session;
}

function withEffect(calls: readonly TrueCall[]): TrueCall[] {
  return calls.filter(({ outcome }) => outcome !== "failed");
}

/** Every way in which processes can continue earlier ones: after a timeout, or to leave for one who is inside. */
function* chainsOf(pieces: readonly Piece[], chains: readonly Piece[][] = []): Generator<readonly Piece[][]> {
  const [next, ...rest] = pieces;
  if (next === undefined) return yield chains;
  yield* chainsOf(rest, [...chains, [next]]);
  for (const [at, chain] of chains.entries())
    if (next.isFirst && mayContinue(chain.at(-1)!.calls.at(-1)!, next.calls))
      yield* chainsOf(rest, chains.with(at, [...chain, next]));
}

/** This leaves out what explains nothing, such as a process whose calls all time out again. */
function mayContinue(last: TrueCall, calls: readonly TrueCall[]): boolean {
  const first = calls[0]!;
  if (last.end > first.begin || last.name !== first.name) return false;
  if (last.outcome === "ok") return last.f === "enter" && first.f === "leave";
  const isAnswered = calls.some(({ outcome }) => outcome === "ok");
  return last.outcome === "timed out" && isAnswered && (last.f === "enter" || first.f === "leave");
}

function* product<Item>(choices: readonly (readonly Item[])[]): Generator<Item[]> {
  const [first, ...rest] = choices;
  if (first === undefined) return yield [];
  for (const others of product(rest)) for (const item of first) yield [item, ...others];
}

function areLegal(participants: readonly Participant[], size: number): boolean {
  const passages: Passage[] = [];
  for (const participant of participants) {
    const runs = runsOf(participant);
    for (const [at, calls] of runs.entries()) {
      const nextAt = runs[at + 1]?.[0]!.begin ?? Infinity;
      const losses = participant.losses.filter(({ noticedAt }) => calls[0]!.begin < noticedAt);
      if (calls[0]!.f === "leave") {
        // Nobody leaves who has not entered.
        if (calls.some(({ outcome }) => outcome === "ok")) return false;
        continue;
      }
      const passage = passageOf(calls, losses, nextAt);
      // A leave may have timed out because of a loss that is reported only after its heir has left.
      const isLost = calls.some((call) => call.f === "leave" && participant.lastBeforeReport?.includes(call));
      passages.push(isLost ? { ...passage, departsAt: -Infinity } : passage);
    }
  }
  return Map.groupBy(passages, ({ name }) => name)
    .values()
    .every((all) => formRounds(all, size));
}

/** The calls of each passage. */
function runsOf({ calls, losses }: Participant): TrueCall[][] {
  const runs: TrueCall[][] = [];
  for (const call of calls) {
    const last = runs.at(-1)?.at(-1);
    const isLostSince = ({ noticedAt, keepsPlace }: Loss): boolean =>
      !keepsPlace && last!.begin < noticedAt && noticedAt <= call.begin;
    const isRetry =
      last?.f === call.f && last.outcome !== "ok" && (call.f === "leave" || !losses.some(isLostSince));
    const isItsLeave = last?.f === "enter" && call.f === "leave";
    if (last?.name === call.name && (isRetry || isItsLeave)) runs.at(-1)!.push(call);
    else runs.push([call]);
  }
  return runs;
}

function passageOf(calls: readonly TrueCall[], laterLosses: readonly Loss[], nextAt: number): Passage {
  const okAt = (f: string): number =>
    calls.find((call) => call.f === f && call.outcome === "ok")?.end ?? Infinity;
  const lastEntry = calls.findLast(({ f }) => f === "enter")!;
  const loss = laterLosses.find(
    ({ noticedAt, keepsPlace }) => noticedAt <= nextAt && !(keepsPlace && noticedAt <= lastEntry.begin),
  );
  const { departsAt = Infinity, vanishesAt = Infinity, noticedAt = Infinity } = loss ?? {};
  const hasPassed = okAt("enter") < Infinity;
  const leavesAt = calls.find(({ f }) => f === "leave")?.begin ?? Infinity;
  return {
    name: lastEntry.name,
    arrivesAt: calls[0]!.begin,
    fullBy: Math.min(okAt("enter"), okAt("leave"), vanishesAt),
    hasPassed,
    departsAt: hasPassed ? Math.min(leavesAt, departsAt) : -Infinity,
    // Who knows of its loss need not wait.
    exitsAt: hasPassed && okAt("leave") < noticedAt ? okAt("leave") : Infinity,
  };
}

/** Whether each who has passed can be given a round. */
function formRounds(passages: readonly Passage[], size: number): boolean {
  const first = passages.find(({ hasPassed }) => hasPassed);
  if (first === undefined) return true;
  const others = passages.filter((passage) => passage !== first);
  const fitting = others.filter((passage) => isRound([first, passage]));
  return subsets(fitting, size - 1).some(
    (chosen) =>
      isRound([first, ...chosen]) &&
      formRounds(
        others.filter((passage) => !chosen.includes(passage)),
        size,
      ),
  );
}

function isRound(members: readonly Passage[]): boolean {
  return members.every((a) => members.every((b) => a.arrivesAt < b.fullBy && a.departsAt <= b.exitsAt));
}

function* subsets<Item>(items: readonly Item[], size: number): Generator<Item[]> {
  if (size === 0) return yield [];
  for (const [at, item] of items.entries())
    for (const rest of subsets(items.slice(at + 1), size - 1)) yield [item, ...rest];
}
