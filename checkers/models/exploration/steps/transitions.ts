import {
  fixedLists,
  isTaken,
  listsOf,
  parameterFunctions,
  type Action,
  type Model,
  type ParametersOf,
  type Value,
} from "../../../../model/specification/index.ts";
import { enterCall, leaveCall } from "../../../support/running-calls.ts";
import type { Ids, Layout, Packing, Row } from "../states/layout.ts";
import type { ValueStore } from "../states/value-store.ts";
import { attempt, failureOf } from "./attempt.ts";
import { CallStatistics } from "./call-statistics.ts";
import { Cursor, disabledLeaf, decodeLeaf, encodeLeaf } from "./cursor.ts";
import type { Effects } from "./effects.ts";
import { Suspects } from "./firsts.ts";
import type { Recorder } from "./read-recorder.ts";
import { untracked } from "./tracked-state.ts";
import { missing, Trie } from "./trie.ts";

/*
 * How the engine avoids running a model's actions again and again.
 *
 * Actions are pure, so equal reads give equal effects. Each instance therefore has a trie that *remembers*
 * its runs by what they have read:
 *
 *     Vote(s1):  role[s1] ─ "leader"  → disabled
 *                         └ "looking" → epoch[s1] ─ 1 → effect 7
 *                                                 └ 2 → missing: run the function, and add the leaf
 *
 * If the values rarely repeat, the trie only costs time and memory. Such an action is made direct: it runs in
 * every state.
 *
 * An instance is *fixed* if the model lists its parameters. Otherwise a `ParameterSource` computes them from
 * the state, and its results are remembered in the same way. Each run of a function also informs
 * `CallStatistics`, which chooses the direct actions, and the `suspects` for the audit.
 */

/** Whether the results of an action are kept in tries, or computed again in every state. */
type RunMode = "remembered" | "direct";

/** An action with its parameters. */
export interface Instance {
  readonly action: Action<unknown>;
  readonly actionIndex: number;
  readonly parameters: readonly Value[];
}

/** A function that computes an action's parameter lists from the state. */
interface ParameterSource {
  /** For messages. */
  readonly name: string;
  readonly actionIndex: number;
  readonly lists: ParametersOf<unknown, readonly Value[]>;
  /** Its root in the trie; `missing` before its first run. */
  root: number;
}

/** The result of a function of parameter lists, with the components that it read and their ids. */
interface ComputedLists {
  readonly reads: readonly number[];
  /** Always empty. `CallStatistics` expects it, because it also takes the calls of actions. */
  readonly writes: readonly number[];
  readonly ids: readonly number[];
  readonly lists: readonly (readonly Value[])[];
}

/** Where the instances of some actions come from. */
interface Candidates {
  /** The numbers of the fixed instances. */
  readonly fixed: readonly number[];
  readonly sources: readonly ParameterSource[];
}

/** What is tried in each state. */
interface Plan {
  readonly remembered: Candidates;
  readonly direct: Candidates;
  /** Follows the tries of `remembered.fixed`, which it numbers by their positions in that list. */
  readonly cursor: Cursor;
  /** `remembered.fixed`, grouped by the index of the action. */
  readonly fixedByAction: readonly (readonly number[])[];
}

/** The parts of a `Program` that transitions use. */
interface TransitionContext {
  readonly layout: Layout;
  readonly store: ValueStore;
  readonly recorder: Recorder;
  readonly effects: Effects;
  readonly packing: Packing;
}

/**
 * The direct actions are chosen after this many states, and again whenever the number of states has doubled.
 */
const firstChoice = 2000;

const none: readonly number[] = [];

/**
 * Computes the steps that are possible in a state, mostly without running the model's code. It has two uses:
 *
 * - For all steps of a state, `StepFinder` calls `forEachRememberedEffect` and `forEachDirectEffect`.
 * - For single steps, as in a random walk, call `candidatesIn` and then `effectOf` for some candidates.
 */
export class Transitions {
  /** Called before an action runs, and before the steps of a row are found. It may throw. */
  checkMemory: (() => void) | undefined;
  readonly instances: Instance[] = [];
  readonly effects: Effects;
  readonly suspects: Suspects = new Suspects();
  readonly #model: Model<unknown>;
  readonly #store: ValueStore;
  /** The store numbers the values of each variable separately. Instances count as one more variable. */
  readonly #instanceKind: number;
  readonly #recorder: Recorder;
  readonly #statistics: CallStatistics;

  // What the model's functions have done. It is kept for the whole search.
  readonly #trie: Trie = new Trie();
  /**
   * The root of each instance in the trie; `missing` before its first run. A leaf is `disabledLeaf` or
   * `encodeLeaf(n)`, where n is the number of an effect. For a `ParameterSource`, n is an index of `#lists`.
   */
  readonly #roots: number[] = [];
  readonly #sources: readonly ParameterSource[];
  /**
   * The last result of each source's function. Several actions often share one function, as in
   * `\E m \in msgs : A(m) \/ B(m)`. It then runs once in a state, and not once for each action.
   */
  readonly #lastComputed: Map<ParameterSource["lists"], ComputedLists> = new Map();
  /** The lists of instances that remembered sources have returned. */
  readonly #lists: (readonly number[])[] = [];

  // How rows are expanded. It changes with `repack` and `setDirect`.
  #packing: Packing;
  /** For each action. */
  #isDirect: readonly boolean[];
  /** The number of expanded states when the direct actions were last chosen. */
  #chosenAt = 0;
  /** Made on demand, and dropped when the packing or the direct actions change. */
  #plan: Plan | undefined;

  /** The ids of the current state. It changes with `#moveTo`. */
  #ids: Ids = new Int32Array(0);

  constructor(model: Model<unknown>, { layout, store, recorder, effects, packing }: TransitionContext) {
    this.#model = model;
    this.#store = store;
    this.#instanceKind = layout.variables.length;
    this.#recorder = recorder;
    this.#sources = model.actions.flatMap((action, actionIndex) =>
      (parameterFunctions(action) ?? []).map((lists) => ({
        name: `the parameters of ${action.name}`,
        actionIndex,
        lists,
        root: missing,
      })),
    );
    this.#statistics = new CallStatistics(model, layout.components.length, this.suspects);
    this.#isDirect = model.actions.map(() => false);
    this.#packing = packing;
    this.effects = effects;
  }

  /**
   * The store calls this for each new instance. It holds an instance as a value: the index of the action,
   * followed by the parameters. That value's id is the instance's number, and is the same in all workers.
   */
  addInstance(value: Value): void {
    const [actionIndex, ...parameters] = value as readonly [number, ...Value[]];
    this.instances.push({
      action: this.#model.actions[actionIndex] as Action<unknown>,
      actionIndex,
      parameters,
    });
    this.#roots.push(missing);
  }

  get bytes(): number {
    return this.#trie.bytes + this.effects.bytes;
  }

  /** Adopts another packing for rows. */
  repack(packing: Packing): void {
    this.#packing = packing;
    this.#plan = undefined;
    this.effects.repack(packing);
  }

  /** Notes that an instance was taken this many times. */
  noteSteps(instance: number, count: number): void {
    this.#statistics.noteSteps(this.instances[instance]!.actionIndex, count);
  }

  /** The number of expanded states at which `reconsider` is due. */
  get nextChoice(): number {
    return Math.max(firstChoice, 2 * this.#chosenAt);
  }

  /**
   * Chooses the direct actions again, from what they have read since the last call. `expanded` counts all
   * states so far.
   */
  reconsider(expanded: number): void {
    this.setDirect(this.#statistics.endPeriod(expanded - this.#chosenAt));
    this.#chosenAt = expanded;
  }

  /** Says for each action whether it is direct. The effects of direct actions are temporary. */
  setDirect(isDirect: readonly boolean[]): void {
    this.#isDirect = isDirect;
    this.#plan = undefined;
  }

  get hasDirect(): boolean {
    return this.#isDirect.includes(true);
  }

  /** Visits the effect of each enabled instance that is not direct. Throws ModelError and PackingOutgrown. */
  forEachRememberedEffect(rows: Row, rowStart: number, visit: (effect: number) => void): void {
    const { remembered, cursor } = this.#moveTo(rows, rowStart);
    cursor.forEachEnabled(this.#trie, this.#learnFixed, visit);

    for (const source of remembered.sources) {
      for (const instance of this.#rememberedInstances(source)) visitIfEnabled(this.#leafOf(instance), visit);
    }
  }

  /** The same for the direct actions. */
  forEachDirectEffect(rows: Row, rowStart: number, visit: (effect: number) => void): void {
    const { direct } = this.#moveTo(rows, rowStart);
    // No trie refers to these effects, so they need not be kept.
    this.effects.beginTemporary();
    for (const instance of direct.fixed) visitIfEnabled(this.#run(instance, "direct"), visit);

    for (const source of direct.sources) {
      for (const instance of this.#runSource(source, "direct")) {
        visitIfEnabled(this.#run(instance, "direct"), visit);
      }
    }
  }

  /**
   * For searches that try single instances: makes a row the current state, and returns the instances of each
   * action there, enabled or not. No action may be direct.
   */
  candidatesIn(row: Row): readonly (readonly number[])[] {
    const { remembered, fixedByAction } = this.#moveTo(row);
    if (remembered.sources.length === 0) return fixedByAction;

    const byAction = [...fixedByAction];
    for (const source of remembered.sources) {
      const { actionIndex } = source;
      byAction[actionIndex] = byAction[actionIndex]!.concat(this.#rememberedInstances(source));
    }
    return byAction;
  }

  /**
   * The record (see `Effects`) of an instance's effect in the row that `candidatesIn` has made current.
   * Undefined if the instance is not enabled there.
   */
  effectOf(instance: number): number | undefined {
    const leaf = this.#leafOf(instance);
    return leaf === disabledLeaf ? undefined : this.effects.recordOf(decodeLeaf(leaf));
  }

  /** Makes a row the current state, and returns what to try there. */
  #moveTo(rows: Row, rowStart: number = 0): Plan {
    this.#plan ??= this.#makePlan();
    this.#plan.cursor.moveTo(rows, rowStart);
    this.#ids = this.#plan.cursor.ids;
    return this.#plan;
  }

  /** The leaf of a remembered instance in the current state. Runs the instance if the trie lacks it. */
  #leafOf(instance: number): number {
    const leaf = this.#trie.find(this.#roots[instance]!, this.#ids);
    return leaf === missing ? this.#run(instance, "remembered") : leaf;
  }

  /**
   * The cursor calls this if one of its tries has no leaf for the current state. `trie` is a position in
   * `remembered.fixed`. `#leafOf` runs the instance and adds the leaf. Returns the root, which may be new.
   */
  readonly #learnFixed = (trie: number): number => {
    const instance = this.#plan!.remembered.fixed[trie]!;
    this.#leafOf(instance);
    return this.#roots[instance]!;
  };

  #makePlan(): Plan {
    const remembered = this.#candidatesOf("remembered");
    const direct = this.#candidatesOf("direct");
    const fixedByAction = this.#model.actions.map((action) =>
      remembered.fixed.filter((instance) => this.instances[instance]!.action === action),
    );
    const roots = remembered.fixed.map((instance) => this.#roots[instance]!);
    return { remembered, direct, fixedByAction, cursor: new Cursor(this.#packing, roots) };
  }

  #candidatesOf(mode: RunMode): Candidates {
    const isDirect = mode === "direct";
    const fixed = this.#model.actions.flatMap((action, actionIndex) => {
      if (this.#isDirect[actionIndex] !== isDirect) return [];
      return attempt(`the parameters of ${action.name}`, action.effect, () =>
        fixedLists(action).map((list) => this.instance(actionIndex, list)),
      );
    });
    const sources = this.#sources.filter(({ actionIndex }) => this.#isDirect[actionIndex] === isDirect);
    return { fixed, sources };
  }

  /** The number of an action with these parameters. If it is new, the store calls `addInstance`. */
  instance(actionIndex: number, parameters: readonly Value[]): number {
    return this.#store.id(this.#instanceKind, [actionIndex, ...parameters]);
  }

  /** Runs an instance on the current state, and returns its leaf. */
  #run(instance: number, mode: RunMode): number {
    const { action, actionIndex, parameters } = this.instances[instance]!;
    const recorder = this.#recorder;
    this.checkMemory?.();
    enterCall(action.name);
    try {
      const taken = isTaken(recorder.evaluateEffect(this.#ids, action, parameters));
      const leaf = taken ? encodeLeaf(this.effects.add(instance, recorder)) : disabledLeaf;
      if (mode === "remembered")
        this.#roots[instance] = this.#trie.insert(this.#roots[instance]!, recorder.reads, recorder.ids, leaf);

      this.#statistics.noteActionCall(actionIndex, instance, recorder, taken);
      return leaf;
    } catch (error) {
      throw failureOf(error, action.name, action.effect, parameters);
    } finally {
      leaveCall();
    }
  }

  /** The instances that a function of parameter lists gives in the current state. */
  #rememberedInstances(source: ParameterSource): readonly number[] {
    const leaf = this.#trie.find(source.root, this.#ids);
    if (leaf === missing) return this.#runSource(source, "remembered");
    return leaf === disabledLeaf ? none : this.#lists[decodeLeaf(leaf)]!;
  }

  #runSource(source: ParameterSource, mode: RunMode): readonly number[] {
    const { name, actionIndex, lists } = source;
    return attempt(name, lists, () => {
      const computed = this.#computeLists(lists);
      const instances = computed.lists.map((list) => this.instance(actionIndex, list));
      this.#statistics.noteSourceCall(actionIndex, this.#sources.indexOf(source), computed, instances.length);

      if (mode === "remembered") {
        source.root = this.#trie.insert(
          source.root,
          computed.reads,
          computed.ids,
          this.#storeList(instances),
        );
      }
      return instances;
    });
  }

  /** Returns the leaf that stands for the list. */
  #storeList(instances: readonly number[]): number {
    if (instances.length === 0) return disabledLeaf;
    this.#lists.push(instances);
    return encodeLeaf(this.#lists.length - 1);
  }

  /** Calls the function, unless all that it read in its last call is unchanged. */
  #computeLists(compute: ParameterSource["lists"]): ComputedLists {
    const lastResult = this.#lastComputed.get(compute);
    if (lastResult !== undefined && this.#isCurrent(lastResult)) return lastResult;

    const recorder = this.#recorder;
    const seesGhosts = false;
    const lists = recorder.evaluate(this.#ids, seesGhosts, (now) => untracked(listsOf(compute(now))));
    // The recorder reuses its lists in the next call, so they are copied.
    const result = {
      reads: recorder.reads.slice(),
      writes: none,
      ids: recorder.ids.slice(),
      lists: lists as ComputedLists["lists"],
    };
    this.#lastComputed.set(compute, result);
    return result;
  }

  #isCurrent({ reads, ids }: ComputedLists): boolean {
    return reads.every((component, i) => this.#ids[component] === ids[i]);
  }
}

function visitIfEnabled(leaf: number, visit: (effect: number) => void): void {
  if (leaf !== disabledLeaf) visit(decodeLeaf(leaf));
}
