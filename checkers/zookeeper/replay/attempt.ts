import type { ZnodeTree } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import { SortedCursor } from "../../collections.ts";
import type { Step } from "../history/steps.ts";
import { Choices } from "./choices.ts";
import type { ImpliedChange, ImpliedTransaction } from "./implied-transactions.ts";
import type { InferenceSources } from "./inference.ts";
import { insertImplied } from "./insert-implied.ts";
import type { InferredExpiry, InferredWrite } from "./inserted-transactions.ts";
import { type ZnodeChange, ReplayState, type SavedState, type ChangeFilter } from "./state.ts";
import { type Contradiction, StepReplayer } from "./step-replayer.ts";
import type { WritesByZxid } from "./writes-by-zxid.ts";

/** A transaction that no request can have caused. */
export interface UnrequestedChange {
  readonly change: ImpliedChange;
  readonly isDoubtful: boolean;
}

/** The input of a replay, shared by all attempts. */
export interface ReplayInput extends InferenceSources {
  /** The answered operations whose response the tree determines, in the order of their zxids. */
  readonly steps: readonly Step[];
  /** Transactions that nobody acknowledged, but whose zxids a response shows, such as an mzxid. In order. */
  readonly impliedTransactions: readonly ImpliedTransaction[];
  readonly acknowledged: WritesByZxid;
  /** The least zxid of the history. Older transactions happened before it. */
  readonly floor: Zxid;
}

export interface ReplayOptions {
  /** Called after each read, with the tree as it was when the read was answered. */
  readonly afterStep?: (step: Step, tree: ZnodeTree) => void;
  /** By default, no changes are kept. */
  readonly keepsChange?: ChangeFilter;
  /**
   * Start each attempt at the beginning of the history. Tests compare this with attempts that start at
   * checkpoints.
   */
  readonly fromTheBeginning?: boolean;
  /** After this many attempts, what is still unexplained is doubtful; 5000 by default. */
  readonly attemptsMax?: number;
}

/**
 * How far one attempt got, and what it found. The lists, `changes` and `choices` belong to the replay, so the
 * next attempt overwrites them.
 */
export interface AttemptResult {
  readonly contradictions: readonly Contradiction[];
  readonly unrequested: readonly UnrequestedChange[];
  readonly inferredWrites: readonly InferredWrite[];
  readonly inferredExpiries: readonly InferredExpiry[];
  readonly changes: ReadonlyMap<string, readonly ZnodeChange[]>;
  readonly choices: Choices;
  readonly isExcerpt: boolean;
  /** The number of steps from the beginning that are explained. */
  readonly explainedSteps: number;
  /** The number of steps that this attempt replayed itself, after its checkpoint. */
  readonly costInSteps: number;
  /**
   * The path at which this attempt cannot explain a response, while other attempts might. Undefined if it
   * reached the end.
   */
  readonly unexplainedPath: string | undefined;
}

/** The instructions for one attempt. */
export interface Attempt {
  /** The choices that it makes first. */
  readonly prefix: readonly number[];
  /**
   * The number of choices that are final: no other attempt changes them. With "all", this is the last
   * attempt, and it continues to the end even if responses remain unexplained.
   */
  readonly finalChoiceCount: number | "all";
  /** True if final choices were made while others were still possible. */
  readonly isDoubtful: boolean;
}

/** A state from which an attempt can start if it makes the same choices up to there. */
interface Checkpoint {
  readonly stepIndex: number;
  readonly impliedIndex: number;
  readonly state: SavedState;
  readonly choiceCount: number;
  readonly contradictionCount: number;
  readonly unrequestedCount: number;
}

const checkpointsMax = 32;
/**
 * The number of steps for each node of the tree between two checkpoints. More checkpoints would cost more
 * than they save.
 */
const stepsPerNode = 4;
const stepsBetweenMin = 512;
/** Checkpoints may be this many times closer at a branch point, because later attempts return there. */
const branchDensity = 16;

/**
 * Replays the answered operations of a history in the order of their zxids, and compares every response. The
 * tree follows the sequential specification of znodes. Unseen transactions, such as unanswered writes, are
 * inserted where a response shows their effect. If there are several ways to do that, each attempt makes its
 * own choices.
 *
 * A response that nothing explains is a contradiction. If other choices remain, the attempt stops there.
 * Otherwise it adopts what the response shows, and continues.
 *
 * Attempts are made depth first. Each repeats the choices of an earlier attempt up to some point, and starts
 * at the last checkpoint before it.
 *
 * For example, two creates of /a are unanswered, and an `exists` shows /a. The first attempt chooses one of
 * them. If a later read shows the other's data, that attempt is *stuck*, and the next chooses the other.
 */
export class Replay {
  readonly #input: ReplayInput;
  readonly #options: ReplayOptions;
  readonly #choices = new Choices();
  readonly #state: ReplayState;
  readonly #replayer: StepReplayer;
  readonly #checkpoints: Checkpoint[] = [];
  readonly #contradictions: Contradiction[] = [];
  readonly #unrequested: UnrequestedChange[] = [];
  /** The implied transactions that are not inserted yet. */
  readonly #implied: SortedCursor<ImpliedTransaction>;
  /** The index of the next step to replay. */
  #stepIndex = 0;
  /** The findings of the current attempt get this mark. */
  #isDoubtful = false;
  /** The path of the first response that the current choices cannot explain. */
  #unexplainedPath: string | undefined;

  constructor(input: ReplayInput, options: ReplayOptions) {
    this.#input = input;
    this.#options = options;
    this.#state = new ReplayState(input, this.#choices, options.keepsChange ?? (() => false));
    this.#replayer = new StepReplayer(this.#state, input, (contradiction) =>
      this.#addContradiction(contradiction),
    );
    this.#implied = new SortedCursor(input.impliedTransactions, ({ zxid }) => zxid);
    this.#addCheckpoint();
  }

  run(attempt: Attempt): AttemptResult {
    const { prefix } = attempt;
    // The last choice of the prefix is the one that this attempt changes. `branchIndex` is the step at which
    // it is made. It must be read now, because restoring a checkpoint discards the later choices.
    const branchIndex = this.#choices.points[prefix.length - 1]?.stepIndex;
    const from = this.#restoreCheckpoint(prefix);
    this.#isDoubtful = attempt.isDoubtful;

    this.#replaySteps(attempt, branchIndex);
    this.#insertRemainingImplied(attempt);
    const isStuck = this.#stopOrAccept(attempt) === "stop";

    return {
      contradictions: this.#contradictions,
      unrequested: this.#unrequested,
      inferredWrites: this.#state.inserted.writes,
      inferredExpiries: this.#state.inserted.expiries,
      changes: this.#state.changes,
      choices: this.#choices,
      isExcerpt: this.#state.observed.isExcerpt,
      explainedSteps: this.#stepIndex,
      costInSteps: this.#stepIndex - from.stepIndex,
      unexplainedPath: isStuck ? this.#conflictPath : undefined,
    };
  }

  /** Replays each step after the implied transactions up to its zxid, until the attempt is stuck. */
  #replaySteps(attempt: Attempt, branchIndex: number | undefined): void {
    const { steps } = this.#input;
    for (; this.#stepIndex < steps.length; this.#stepIndex++) {
      const step = steps[this.#stepIndex]!;
      this.#choices.stepIndex = this.#stepIndex;
      if (this.#isCheckpointDue(branchIndex)) this.#addCheckpoint();

      while (this.#implied.nextKey <= step.zxid) this.#insertImplied(this.#implied.take());
      if (this.#stopOrAccept(attempt) === "stop") return;

      this.#replayer.replay(step);
      if (this.#stopOrAccept(attempt) === "stop") return;
      this.#options.afterStep?.(step, this.#state.tree);
    }
  }

  /** Watch events can show transactions that are newer than the last step. */
  #insertRemainingImplied(attempt: Attempt): void {
    this.#choices.stepIndex = this.#stepIndex;
    while (!this.#implied.isDone && this.#stopOrAccept(attempt) === "continue")
      this.#insertImplied(this.#implied.take());
  }

  /** Restores the last checkpoint whose choices all agree with the prefix. */
  #restoreCheckpoint(prefix: readonly number[]): Checkpoint {
    const { points } = this.#choices;
    // The last choice of the prefix is the new one, so it must be made again in any case.
    const repeatedChoices = prefix.slice(0, -1);
    const firstDifference = repeatedChoices.findIndex((choice, index) => choice !== points[index]?.chosen);
    const sharedChoices = firstDifference === -1 ? repeatedChoices.length : firstDifference;
    // The first checkpoint has no choices, so it always stays.
    while (this.#lastCheckpoint.choiceCount > sharedChoices) this.#checkpoints.pop();

    const last = this.#lastCheckpoint;
    this.#stepIndex = last.stepIndex;
    this.#implied.position = last.impliedIndex;
    this.#state.restore(last.state);
    // Shortening these lists drops what the previous attempt found after the checkpoint.
    this.#contradictions.length = last.contradictionCount;
    this.#unrequested.length = last.unrequestedCount;
    this.#clearConflictPath();
    this.#choices.begin(prefix, last.choiceCount);
    return last;
  }

  get #lastCheckpoint(): Checkpoint {
    return this.#checkpoints.at(-1)!;
  }

  #addCheckpoint(): void {
    this.#checkpoints.push({
      stepIndex: this.#stepIndex,
      impliedIndex: this.#implied.position,
      state: this.#state.save(),
      choiceCount: this.#choices.points.length,
      contradictionCount: this.#contradictions.length,
      unrequestedCount: this.#unrequested.length,
    });
  }

  /** One is due from time to time, and right before the step at which the attempt makes a new choice. */
  #isCheckpointDue(branchIndex: number | undefined): boolean {
    const { unanswered, steps } = this.#input;
    if (unanswered.candidates.length === 0 || this.#options.fromTheBeginning === true) return false;

    // A checkpoint copies the tree, so a larger tree gets fewer of them.
    const costInSteps = Math.max(stepsBetweenMin, stepsPerNode * this.#state.tree.size);
    const regularDistance = Math.max(costInSteps, steps.length / checkpointsMax);
    const distanceMin = this.#stepIndex === branchIndex ? costInSteps / branchDensity : regularDistance;
    return this.#stepIndex - this.#lastCheckpoint.stepIndex >= distanceMin;
  }

  /**
   * Deals with what is unexplained so far. The attempt stops if other choices might explain it. Otherwise
   * this accepts the contradictions as final, and the attempt continues.
   */
  #stopOrAccept({ finalChoiceCount }: Attempt): "stop" | "continue" {
    if (this.#conflictPath === undefined) return "continue";
    const hasOpenChoices = finalChoiceCount !== "all" && this.#choices.points.length > finalChoiceCount;
    if (hasOpenChoices) return "stop";

    // The findings stay in their lists.
    this.#clearConflictPath();
    return "continue";
  }

  /** A path at which the current choices leave a response unexplained, or reorder the writes of a session. */
  get #conflictPath(): string | undefined {
    return this.#unexplainedPath ?? this.#state.inserted.outOfOrderPath;
  }

  #clearConflictPath(): void {
    this.#unexplainedPath = undefined;
    this.#state.inserted.outOfOrderPath = undefined;
  }

  /** Inserts a transaction that causes the observed changes, or reports that no request can have. */
  #insertImplied(transaction: ImpliedTransaction): void {
    const unexplainedChange = insertImplied(this.#state, transaction);
    if (unexplainedChange === undefined) return;
    this.#unexplainedPath ??= unexplainedChange.path;
    this.#unrequested.push({ change: unexplainedChange, isDoubtful: this.#isDoubtful });
  }

  #addContradiction(contradiction: Omit<Contradiction, "isDoubtful">): void {
    this.#unexplainedPath ??= contradiction.path;
    this.#contradictions.push({ ...contradiction, isDoubtful: this.#isDoubtful });
  }
}
