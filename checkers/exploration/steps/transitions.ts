import {
  fixedLists,
  isTaken,
  listsOf,
  parameterFunctions,
  type Action,
  type Model,
  type ParametersOf,
  type Value,
} from "../../../model/specification/index.ts";
import { enter, leave } from "../../running-calls.ts";
import type { Layout } from "../states/layout.ts";
import type { Ids, Packing, Row } from "../states/packing.ts";
import type { ValueStore } from "../states/value-store.ts";
import { attempt, failureOf } from "./attempt.ts";
import { Cursor, disabledLeaf, decodeLeaf, encodeLeaf } from "./cursor.ts";
import type { Effects } from "./effects.ts";
import { Firsts, Suspects } from "./firsts.ts";
import { ActionNovelty } from "./novelty.ts";
import type { Recorder } from "./read-recorder.ts";
import { untracked } from "./tracked-state.ts";
import { missing, Trie } from "./trie.ts";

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
  /** Always empty. `Firsts.note` expects it, because it also takes the calls of actions. */
  readonly written: readonly number[];
  readonly ids: readonly number[];
  readonly lists: readonly (readonly Value[])[];
}

/** Where the instances of some actions come from. */
interface Candidates {
  readonly fixed: readonly number[];
  readonly sources: readonly ParameterSource[];
}

/** What is tried in each state. The cursor follows the tries of the fixed instances that are remembered. */
interface Plan {
  readonly remembered: Candidates;
  readonly direct: Candidates;
  readonly cursor: Cursor;
  readonly fixedByAction: readonly (readonly number[])[];
}

/** The results of a call that `Firsts` tells apart. */
const callResult = { disabled: 0, taken: 1, noLists: 2, someLists: 3 } as const;

/**
 * The direct actions are chosen after this many states, and again whenever the number of states has doubled.
 */
const firstChoice = 2000;

/**
 * The first step of each of this many instances deserves an audit. Parameters that come from the state can
 * make millions.
 */
const auditedInstances = 256;

/**
 * Computes the steps that are possible in a state, mostly without running the model's code.
 *
 * A state is a row of *components*, such as `role[s1]`, each with the *id* of its value. An *instance* is an
 * action with its parameters, and its *effect* is the ids that it writes. Actions are pure, so equal reads
 * give equal effects. Each instance therefore has a trie that *remembers* its runs by what they have read:
 *
 *     Vote(s1):  role[s1] ─ "leader"  → disabled
 *                         └ "looking" → epoch[s1] ─ 1 → effect 7
 *                                                 └ 2 → missing: run the function, and add the leaf
 *
 * If the values rarely repeat, the trie only costs time and memory. Such an action is made *direct*: it runs
 * in every state.
 *
 * An instance is *fixed* if the model lists its parameters. Otherwise a `ParameterSource` computes them from
 * the state, and its results are remembered in the same way. Each run of a function also informs `#novelty`,
 * which chooses the direct actions, and `#firsts`, which chooses the `suspects` for the audit.
 */
export class Transitions {
  readonly instances: Instance[] = [];
  readonly effects: Effects;
  readonly suspects: Suspects = new Suspects();
  readonly #model: Model<unknown>;
  readonly #store: ValueStore;
  /** The store numbers the values of each variable separately. Instances count as one more variable. */
  readonly #instanceKind: number;
  readonly #recorder: Recorder;
  readonly #trie: Trie = new Trie();
  /**
   * The root of each instance in the trie; `missing` before its first run. A leaf is `disabledLeaf` or
   * `encodeLeaf(n)`, where n is the number of an effect. For a `ParameterSource`, n is an index of `#lists`.
   */
  readonly #roots: number[] = [];
  readonly #sources: readonly ParameterSource[];
  /**
   * The last result of each such function. Several actions often share one: `\E m \in msgs : A(m) \/ B(m)`.
   */
  readonly #lastComputed: Map<ParameterSource["lists"], ComputedLists> = new Map();
  /** The lists of instances that these functions returned. */
  readonly #lists: (readonly number[])[] = [];
  /** The ids of the current state. */
  #ids: Ids = new Int32Array(0);
  /** For each action. */
  readonly #novelty: readonly ActionNovelty[];
  readonly #firsts: readonly Firsts[];
  #isDirect: readonly boolean[];
  /** Made on demand, and dropped when the packing or the direct actions change. */
  #plan: Plan | undefined;
  /** For each of the first instances: 1 if it has taken a step. */
  readonly #wasEnabled: Uint8Array = new Uint8Array(auditedInstances);
  #packing: Packing;
  /** The number of expanded states when the direct actions were last chosen. */
  #chosenAt = 0;

  constructor(
    model: Model<unknown>,
    layout: Layout,
    store: ValueStore,
    recorder: Recorder,
    effects: Effects,
    packing: Packing,
  ) {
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
    this.#novelty = model.actions.map(
      (action) => new ActionNovelty(fixedLists(action).length, parameterFunctions(action)?.length ?? 0),
    );
    this.#firsts = model.actions.map(({ effect }) => new Firsts(layout.components.length, effect));
    this.#isDirect = model.actions.map(() => false);
    this.#packing = packing;
    this.effects = effects;
  }

  /** Called by the store, which holds instances as values. So all workers number them in the same way. */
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
    this.#novelty[this.instances[instance]!.actionIndex]!.noteSteps(count);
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
    this.setDirect(this.#novelty.map((novelty) => novelty.choosesDirect(expanded - this.#chosenAt)));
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

  /**
   * Calls `enabled` with the number of each effect that is enabled in a row, either of the direct actions or
   * of the others. Throws ModelError and PackingOutgrown.
   */
  forEachEnabled(row: Row, at: number, isDirect: boolean, enabled: (effect: number) => void): void {
    const { remembered, direct, cursor } = this.#moveTo(row, at);
    if (isDirect) this.#tryEach(direct.fixed, true, enabled);
    else cursor.forEachEnabled(this.#trie, this.#learnFixed, enabled);
    for (const source of (isDirect ? direct : remembered).sources)
      this.#tryEach(this.#instancesFrom(source, isDirect), isDirect, enabled);
  }

  /**
   * For searches that try single instances: makes a row the current state, and returns the instances of each
   * action there, enabled or not. No action may be direct.
   */
  candidatesIn(row: Row): readonly (readonly number[])[] {
    const { remembered, fixedByAction } = this.#moveTo(row, 0);
    if (remembered.sources.length === 0) return fixedByAction;
    const all = fixedByAction.map((fixed) => [...fixed]);
    for (const source of remembered.sources)
      all[source.actionIndex] = all[source.actionIndex]!.concat(this.#instancesFrom(source, false));
    return all;
  }

  /** The record of an instance's effect in the current state; undefined if it is not enabled. */
  effectOf(instance: number): number | undefined {
    const leaf = this.#leafOf(instance);
    return leaf === disabledLeaf ? undefined : this.effects.recordOf(decodeLeaf(leaf));
  }

  /** Makes a row the current state, and returns what to try there. */
  #moveTo(row: Row, at: number): Plan {
    this.#plan ??= this.#makePlan();
    this.#plan.cursor.moveTo(row, at);
    this.#ids = this.#plan.cursor.ids;
    return this.#plan;
  }

  /** The leaf of a remembered instance in the current state. Runs the instance if the trie lacks it. */
  #leafOf(instance: number): number {
    const leaf = this.#trie.find(this.#roots[instance]!, this.#ids);
    return leaf === missing ? this.#run(instance, false) : leaf;
  }

  /** Adds the current state's path to one of the cursor's tries, and returns its root. */
  readonly #learnFixed = (place: number): number => {
    const instance = this.#plan!.remembered.fixed[place]!;
    this.#leafOf(instance);
    return this.#roots[instance]!;
  };

  #makePlan(): Plan {
    const remembered = this.#candidatesOf(false);
    const direct = this.#candidatesOf(true);
    return {
      remembered,
      direct,
      fixedByAction: this.#model.actions.map((action) =>
        remembered.fixed.filter((instance) => this.instances[instance]!.action === action),
      ),
      cursor: new Cursor(
        this.#packing,
        remembered.fixed.map((instance) => this.#roots[instance]!),
      ),
    };
  }

  #tryEach(instances: readonly number[], isDirect: boolean, enabled: (effect: number) => void): void {
    if (isDirect) this.effects.beginTemporary();
    for (let i = 0; i < instances.length; i++) {
      const instance = instances[i]!;
      const leaf = isDirect ? this.#run(instance, true) : this.#leafOf(instance);
      if (leaf !== disabledLeaf) enabled(decodeLeaf(leaf));
    }
  }

  #candidatesOf(isDirect: boolean): Candidates {
    const fixed = this.#model.actions.flatMap((action, index) =>
      this.#isDirect[index] === isDirect
        ? attempt(`the parameters of ${action.name}`, action.effect, () =>
            fixedLists(action).map((list) => this.instance(index, list)),
          )
        : [],
    );
    return {
      fixed,
      sources: this.#sources.filter(({ actionIndex }) => this.#isDirect[actionIndex] === isDirect),
    };
  }

  /** The number of an action with these parameters. */
  instance(actionIndex: number, parameters: readonly Value[]): number {
    return this.#store.id(this.#instanceKind, [actionIndex, ...parameters]);
  }

  /** Runs an instance on the current state, and returns its leaf. */
  #run(instance: number, isDirect: boolean): number {
    const { action, actionIndex, parameters } = this.instances[instance]!;
    const recorder = this.#recorder;
    enter(action.name);
    try {
      const taken = isTaken(recorder.take(this.#ids, action, parameters));
      const leaf = taken ? encodeLeaf(this.effects.add(instance, recorder)) : disabledLeaf;
      if (!isDirect)
        this.#roots[instance] = this.#trie.insert(this.#roots[instance]!, recorder.reads, recorder.ids, leaf);

      this.#noteActionCall(instance, actionIndex, taken);
      return leaf;
    } catch (error) {
      throw failureOf(error, action.name, action.effect, parameters);
    } finally {
      leave();
    }
  }

  /** Updates the statistics with the call that the recorder has just seen. */
  #noteActionCall(instance: number, actionIndex: number, taken: boolean): void {
    const recorder = this.#recorder;
    this.#novelty[actionIndex]!.noteCall(instance, recorder.ids, taken);
    let urgency = this.#firsts[actionIndex]!.note(recorder, taken ? callResult.taken : callResult.disabled);
    const isFirstStep = taken && instance < auditedInstances && this.#wasEnabled[instance] === 0;
    if (isFirstStep) {
      this.#wasEnabled[instance] = 1;
      // The step deserves an audit even if other instances of the action have done the same before.
      if (urgency !== "first") urgency = "near";
    }
    this.suspects.add(actionIndex, urgency, recorder.reads);
  }

  /** Like `#noteActionCall`, for a function of parameter lists. */
  #noteSourceCall(source: ParameterSource, computed: ComputedLists): void {
    const { actionIndex } = source;
    // Sources get negative numbers, so that they cannot be mistaken for instances.
    const caller = -1 - this.#sources.indexOf(source);
    this.#novelty[actionIndex]!.noteCall(caller, computed.ids, false);
    this.#novelty[actionIndex]!.noteLists(computed.lists.length);
    const result = computed.lists.length === 0 ? callResult.noLists : callResult.someLists;
    const urgency = this.#firsts[actionIndex]!.note(computed, result);
    this.suspects.add(actionIndex, urgency, computed.reads);
  }

  /** The instances that a function of parameter lists gives in the current state. */
  #instancesFrom(source: ParameterSource, isDirect: boolean): readonly number[] {
    const leaf = isDirect ? missing : this.#trie.find(source.root, this.#ids);
    if (leaf !== missing) return leaf === disabledLeaf ? none : this.#lists[decodeLeaf(leaf)]!;
    const { name, actionIndex, lists } = source;
    return attempt(name, lists, () => {
      const computed = this.#computeLists(lists);
      const instances = computed.lists.map((list) => this.instance(actionIndex, list));
      this.#noteSourceCall(source, computed);
      if (isDirect) return instances;
      const newLeaf = instances.length === 0 ? disabledLeaf : encodeLeaf(this.#lists.push(instances) - 1);
      source.root = this.#trie.insert(source.root, computed.reads, computed.ids, newLeaf);
      return instances;
    });
  }

  /** Calls the function, unless all that it read in its last call is unchanged. */
  #computeLists(lists: ParameterSource["lists"]): ComputedLists {
    const recorder = this.#recorder;
    const last = this.#lastComputed.get(lists);
    if (last?.reads.every((read, i) => this.#ids[read] === last.ids[i]) === true) return last;
    const found = recorder.evaluate(
      this.#ids,
      false,
      (now) => untracked(listsOf(lists(now))) as ComputedLists["lists"],
    );
    const computed = {
      reads: recorder.reads.slice(),
      written: none,
      ids: recorder.ids.slice(),
      lists: found,
    };
    this.#lastComputed.set(lists, computed);
    return computed;
  }
}

const none: readonly number[] = [];
