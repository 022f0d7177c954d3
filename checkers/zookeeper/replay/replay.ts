import { WritesByZxid } from "./writes-by-zxid.ts";
import { type Alternative, prefixOf } from "./choices.ts";
import { RelatedPaths } from "./related-paths.ts";
import { reservedCandidates } from "./candidate-matching.ts";
import { LaterEvidence } from "./later-evidence.ts";
import { ImpliedTransactions } from "./implied-transactions.ts";
import { visitSteps } from "../history/show-steps.ts";
import { type AttemptResult, Replay, type ReplayInput, type ReplayOptions } from "./attempt.ts";
import { SequenceBounds } from "./sequence-bounds.ts";
import { SessionLives } from "./session-lives.ts";
import type { Step } from "../history/steps.ts";
import type { ZookeeperHistory } from "../history/zookeeper-history.ts";
import { UnansweredWrites } from "./unanswered-writes.ts";

/** The result of a replay: the attempt that explains everything, or else the one that explains the most. */
export interface ReplayResult extends AttemptResult {
  readonly acknowledged: WritesByZxid;
  readonly unanswered: UnansweredWrites;
  readonly attempts: number;
}

/** The limit of steps that all attempts together replay. */
const replayedMax = 20_000_000;
const attemptsMaxDefault = 5000;

/**
 * Replays a history by its zxids (see Replay). If several unanswered writes could explain the same
 * observation, an attempt takes the most likely one. Others are tried only if a response stays unexplained:
 * first those that affect the same path, and never those that cannot be related to it. A response that
 * nothing explains is a contradiction. Then the attempt that got furthest continues after it. A history
 * without such choices needs one attempt.
 */
export function replayHistory(history: ZookeeperHistory, options: ReplayOptions = {}): ReplayResult {
  const input = prepareInput(history);
  const search = new Search(history, input, options);
  const attempt = search.run();
  const { acknowledged, unanswered } = input;
  return { ...attempt, acknowledged, unanswered, attempts: search.attempts };
}

/**
 * A depth-first search over the choices of the replay. If no combination gets past a response, the choices of
 * the furthest attempt become *final*. The next round reports that response, and searches on from there.
 *
 * An *attempt* is one run of the replay. Its *prefix* dictates its first choices: [0, 2] takes option 0 at
 * the first choice, option 2 at the second, and the most likely one from then on. If the budget ends while
 * options are untried, one of them might have explained the response, so what follows is *doubtful*.
 */
class Search {
  readonly #history: ZookeeperHistory;
  readonly #input: ReplayInput;
  readonly #replay: Replay;
  readonly #attemptsMax: number;
  #relatedPaths: RelatedPaths | undefined;
  /** The number of steps that all attempts have replayed. */
  #costInSteps = 0;
  attempts = 0;

  constructor(history: ZookeeperHistory, input: ReplayInput, options: ReplayOptions) {
    this.#history = history;
    this.#input = input;
    this.#replay = new Replay(input, options);
    this.#attemptsMax = options.attemptsMax ?? attemptsMaxDefault;
  }

  run(): AttemptResult {
    let finalChoices: readonly number[] = [];
    let isDoubtful = false;
    for (;;) {
      const round = this.#searchFrom(finalChoices, isDoubtful);
      if (round.outcome === "reached-end") return round.attempt;
      finalChoices = round.bestChoices;
      isDoubtful ||= round.hasUntried;
      // One last attempt repeats the best choices, and reports all that it cannot explain.
      if (this.#isBudgetSpent)
        return this.#replay.run({ prefix: finalChoices, finalChoiceCount: "all", isDoubtful });
    }
  }

  /**
   * Tries the combinations that begin with the final choices. Returns the attempt that reaches the end, or
   * the choices of the one that got furthest.
   */
  #searchFrom(finalChoices: readonly number[], isDoubtful: boolean): Round {
    const stack: Alternative[] = [];
    let prefix = finalChoices;
    let best = { chosen: finalChoices, explainedSteps: -Infinity };
    for (;;) {
      const attempt = this.#replay.run({ prefix, finalChoiceCount: finalChoices.length, isDoubtful });
      this.attempts++;
      this.#costInSteps += attempt.costInSteps;
      const { unexplainedPath, choices, explainedSteps } = attempt;
      if (unexplainedPath === undefined) return { outcome: "reached-end", attempt };
      if (explainedSteps > best.explainedSteps) best = { chosen: choices.chosen, explainedSteps };

      // The attempt is stuck. Only its choices about related paths can be the reason, so only those are
      // varied.
      stack.push(...choices.alternatives(unexplainedPath, (path) => this.#areRelated(path, unexplainedPath)));
      const next = this.#isBudgetSpent ? undefined : stack.pop();
      if (next === undefined) break;
      prefix = prefixOf(next);
    }
    return { outcome: "stuck", bestChoices: best.chosen, hasUntried: stack.length > 0 };
  }

  get #isBudgetSpent(): boolean {
    return this.#costInSteps > replayedMax || this.attempts >= this.#attemptsMax;
  }

  #areRelated(a: string, b: string): boolean {
    const { unanswered } = this.#input;
    this.#relatedPaths ??= new RelatedPaths(unanswered.candidates, this.#history.creates);
    return this.#relatedPaths.related(a, b);
  }
}

/** The attempt that reached the end; or the best choices, and whether the budget left others untried. */
type Round =
  | { readonly outcome: "reached-end"; readonly attempt: AttemptResult }
  | { readonly outcome: "stuck"; readonly bestChoices: readonly number[]; readonly hasUntried: boolean };

function prepareInput(history: ZookeeperHistory): ReplayInput {
  const { answered, floor, writesWithZxid } = history;
  const acknowledged = new WritesByZxid(writesWithZxid);
  // The floor is the zxid of the first write. Before it, writes outside the history may have changed the tree
  // between any two reads, so those reads are left out. A history without writes keeps all its reads.
  const steps = history.replayable
    .filter(({ zxid }) => zxid >= floor || writesWithZxid.length === 0)
    .sort(inReplayOrder);
  const unanswered = new UnansweredWrites(history);
  const collector = new ImpliedTransactions(acknowledged, floor);
  const lives = new SessionLives(history);
  let bounds: SequenceBounds | undefined;
  let facts: LaterEvidence | undefined;
  visitSteps(answered, [collector.visit]);
  collector.addWatchEvents(history.watches);
  const impliedTransactions = collector.sorted();
  return {
    steps,
    impliedTransactions,
    acknowledged,
    floor,
    unanswered,
    reservedZxids: reservedCandidates(impliedTransactions, unanswered),
    lives,
    // These two indexes are built on first use, because only a history with unseen transactions needs them.
    get bounds() {
      return (bounds ??= new SequenceBounds(history));
    },
    get laterEvidence() {
      return (facts ??= new LaterEvidence(history, unanswered.candidates, lives));
    },
  };
}

/** A read with the zxid of a write has seen that write, so it comes after it. */
function inReplayOrder(a: Step, b: Step): number {
  if (a.zxid !== b.zxid) return a.zxid - b.zxid;
  if (a.isWrite !== b.isWrite) return a.isWrite ? -1 : 1;
  return a.invokedAt - b.invokedAt;
}
