import { countFrom, type ZnodeTree } from "../../../model/sequential/znodes/index.ts";
import type { Zxid } from "../../../model/zxid.ts";
import type { Step } from "../history/steps.ts";
import { Choices } from "./choices.ts";
import type { ImpliedChange, ImpliedTransaction } from "./implied-transactions.ts";
import { placeBefore, type TransactionPlace, type InferenceSources } from "./inference.ts";
import {
  type ZnodeChange,
  type InferredExpiry,
  type InferredWrite,
  ReplayState,
  type SavedState,
  type ChangeFilter,
} from "./state.ts";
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
  readonly implied: readonly ImpliedTransaction[];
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

/** How far one attempt got, and what it found. */
export interface AttemptResult {
  readonly contradictions: readonly Contradiction[];
  readonly unrequested: readonly UnrequestedChange[];
  readonly happened: readonly InferredWrite[];
  readonly expired: readonly InferredExpiry[];
  readonly changes: ReadonlyMap<string, readonly ZnodeChange[]>;
  readonly choices: Choices;
  readonly isExcerpt: boolean;
  /** The number of steps from the beginning that are explained. */
  readonly replayed: number;
  /** The number of steps that this attempt replayed itself, after its checkpoint. */
  readonly spent: number;
  /**
   * The path at which this attempt cannot explain a response, while other attempts might. Undefined if it
   * reached the end.
   */
  readonly stuckAt: string | undefined;
}

/** The instructions for one attempt. */
export interface Attempt {
  /** The choices that it makes first. */
  readonly prefix: readonly number[];
  /** The number of these choices that are final: no other attempt changes them. */
  readonly settled: number;
  /** True if final choices were made while others were still possible. */
  readonly isDoubtful: boolean;
  /** Continue to the end, even if answers remain unexplained. */
  readonly toTheEnd?: boolean;
}

/** A state from which an attempt can start if it makes the same choices up to there. */
interface Checkpoint {
  readonly stepIndex: number;
  readonly impliedIndex: number;
  readonly state: SavedState;
  /** The lengths of these three lists at that point. */
  readonly choices: number;
  readonly contradictions: number;
  readonly unrequested: number;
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
  #attempt: Attempt = { prefix: [], settled: 0, isDoubtful: false };
  /** The path of the first response that the current choices cannot explain. */
  #stuckAt: string | undefined;

  constructor(input: ReplayInput, options: ReplayOptions) {
    this.#input = input;
    this.#options = options;
    this.#state = new ReplayState(input, this.#choices, options.keepsChange ?? (() => false));
    this.#replayer = new StepReplayer(this.#state, input, (found) => this.#addContradiction(found));
    this.#checkpoints.push(this.#createCheckpoint(0, 0));
  }

  run(attempt: Attempt): AttemptResult {
    const { steps, implied } = this.#input;
    const { prefix } = attempt;
    // The step at which this attempt leaves the previous one.
    const branchIndex = this.#choices.taken[prefix.length - 1]?.at;
    const from = this.#restoreCheckpoint(prefix);
    this.#attempt = attempt;
    let { stepIndex, impliedIndex } = from;

    for (; stepIndex < steps.length; stepIndex++) {
      const step = steps[stepIndex] as Step;
      this.#choices.at = stepIndex;
      this.#checkpointIfDue(stepIndex, impliedIndex, branchIndex);
      while ((implied[impliedIndex]?.zxid ?? Infinity) <= step.zxid)
        this.#insertImplied(implied[impliedIndex++]!);
      if (this.#stopOrAccept() === "stop") break;
      this.#replayer.replay(step);
      if (this.#stopOrAccept() === "stop") break;
      this.#options.afterStep?.(step, this.#state.tree);
    }
    this.#choices.at = stepIndex;
    for (; impliedIndex < implied.length; impliedIndex++) {
      if (this.#stopOrAccept() === "stop") break;
      this.#insertImplied(implied[impliedIndex]!);
    }
    const isStuck = this.#stopOrAccept() === "stop";

    return {
      contradictions: this.#contradictions,
      unrequested: this.#unrequested,
      happened: this.#state.happened,
      expired: this.#state.expired,
      changes: this.#state.changes,
      choices: this.#choices,
      isExcerpt: this.#state.isExcerpt,
      replayed: stepIndex,
      spent: stepIndex - from.stepIndex,
      stuckAt: isStuck ? (this.#stuckAt ?? this.#state.outOfOrderPath) : undefined,
    };
  }

  /** Restores the last checkpoint whose choices all agree with the prefix. */
  #restoreCheckpoint(prefix: readonly number[]): Checkpoint {
    const { taken } = this.#choices;
    // The last choice of the prefix is the new one, so it must be made again in any case.
    let sharedChoices = 0;
    while (sharedChoices < prefix.length - 1 && taken[sharedChoices]?.chosen === prefix[sharedChoices])
      sharedChoices++;
    while (this.#checkpoints.length > 1 && (this.#checkpoints.at(-1) as Checkpoint).choices > sharedChoices)
      this.#checkpoints.pop();
    const last = this.#checkpoints.at(-1) as Checkpoint;
    this.#state.restore(last.state);
    this.#contradictions.length = last.contradictions;
    this.#unrequested.length = last.unrequested;
    this.#stuckAt = undefined;
    this.#choices.begin(prefix, last.choices);
    return last;
  }

  #createCheckpoint(stepIndex: number, impliedIndex: number): Checkpoint {
    return {
      stepIndex,
      impliedIndex,
      choices: this.#choices.taken.length,
      state: this.#state.save(),
      contradictions: this.#contradictions.length,
      unrequested: this.#unrequested.length,
    };
  }

  /**
   * Makes a checkpoint from time to time, and right before the step at which the attempt makes a new choice.
   */
  #checkpointIfDue(stepIndex: number, impliedIndex: number, branchIndex: number | undefined): void {
    const { unanswered, steps } = this.#input;
    if (unanswered.candidates.length === 0 || this.#options.fromTheBeginning === true) return;
    const distance = stepIndex - this.#checkpoints.at(-1)!.stepIndex;
    // A checkpoint copies the tree, so a larger tree gets fewer of them.
    const costInSteps = Math.max(stepsBetweenMin, stepsPerNode * this.#state.tree.size);
    const regularDistance = Math.max(costInSteps, steps.length / checkpointsMax);
    const distanceMin = stepIndex === branchIndex ? costInSteps / branchDensity : regularDistance;
    if (distance < distanceMin) return;
    this.#checkpoints.push(this.#createCheckpoint(stepIndex, impliedIndex));
  }

  /**
   * Deals with what is unexplained so far. The attempt stops if other choices might explain it. Otherwise
   * this accepts the contradictions as final, and the attempt continues.
   */
  #stopOrAccept(): "stop" | "continue" {
    if (this.#stuckAt === undefined && this.#state.outOfOrderPath === undefined) return "continue";
    const hasOpenChoices = this.#choices.taken.length > this.#attempt.settled;
    if (hasOpenChoices && this.#attempt.toTheEnd !== true) return "stop";
    this.#stuckAt = undefined;
    this.#state.outOfOrderPath = undefined;
    return "continue";
  }

  /** Inserts a transaction that causes the observed changes, or reports that no request can have. */
  #insertImplied(transaction: ImpliedTransaction): void {
    const { inferred } = this.#state;
    const { zxid, changes } = transaction;
    for (const change of changes) if (change.type === "children") inferred.addChildChange(change.path, zxid);
    for (const change of changes) if (change.type === "data") this.#fillVersionsBefore(change);

    // A zxid belongs to one transaction. So the first change that places a write there ends the search.
    let unexplained: ImpliedChange | undefined;
    for (const change of changes) {
      if (inferred.isPlaced(zxid)) return;
      if (!this.#explainChange(change, transaction)) unexplained ??= change;
    }
    if (unexplained === undefined || inferred.isPlaced(zxid)) return;
    this.#stuckAt ??= unexplained.path;
    this.#unrequested.push({ change: unexplained, isDoubtful: this.#attempt.isDoubtful });
  }

  /** Inserts what causes one change. Returns false if nothing can have caused it. */
  #explainChange(change: ImpliedChange, transaction: ImpliedTransaction): boolean {
    const { tree, inferred } = this.#state;
    const { path, type, data, seenAt, zxid } = change;
    const place: TransactionPlace = { zxid, exact: true, seenAt, transaction };
    const before = placeBefore(zxid, seenAt);
    const node = tree.node(path);
    if (type === "created") {
      if (node !== undefined) inferred.delete(path, before);
      return inferred.create(path, place, data);
    }
    if (type === "data") {
      if (node === undefined)
        return this.#state.mayPreexist(path) || this.#createAndSetData(path, place, data);
      return inferred.setData(path, place, data);
    }
    if (type === "deleted") return node === undefined || inferred.delete(path, place);
    // A pzxid does not name the child, so nothing is inserted until a response shows which one it was.
    return node === undefined || this.#state.isPartial(path) || this.#state.mayChangeChildren(path);
  }

  /** Inserts the versions between the last known one and the one that the transaction makes. */
  #fillVersionsBefore({ path, version, zxid, seenAt }: ImpliedChange): void {
    const { tree, inferred } = this.#state;
    const node = tree.node(path);
    if (node === undefined || version === undefined || inferred.isPlaced(zxid)) return;
    const gap = countFrom(node.version, version) - 1;
    inferred.fillVersions(path, gap, placeBefore(zxid, seenAt));
  }

  #createAndSetData(path: string, place: TransactionPlace, data: string | null | undefined): boolean {
    const before = placeBefore(place.zxid, place.seenAt);
    return this.#state.inferred.create(path, before) && this.#state.inferred.setData(path, place, data);
  }

  #addContradiction(contradiction: Omit<Contradiction, "isDoubtful">): void {
    this.#stuckAt ??= contradiction.path;
    this.#contradictions.push({ ...contradiction, isDoubtful: this.#attempt.isDoubtful });
  }
}
