import {
  disabled,
  fixedLists,
  isTaken,
  listsOf,
  ModelError,
  parameterFunctions,
  type Action,
  type Model,
  type Now,
  type ParametersOf,
  type Value,
} from "../../../model/specification/index.ts";
import type { Aspects } from "./projected-reads.ts";
import { attempt, dependsOnMore, failureOf } from "./attempt.ts";
import { enter, leave } from "../../running-calls.ts";
import { DecisionGraph, same, type Waiting } from "./decisions.ts";
import { Effects } from "./effects.ts";
import type { Fingerprints } from "../states/fingerprints.ts";
import type { Layout } from "../states/layout.ts";
import type { Ids, Packing, Row } from "../states/packing.ts";
import type { Recorder } from "./read-recorder.ts";
import { ActionNovelty } from "./novelty.ts";
import { Trie } from "./trie.ts";
import type { ValueStore } from "../states/value-store.ts";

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
}

/** What a function of the model has read, in order: components or aspects, and their ids. */
interface Reads {
  readonly reads: readonly number[];
  readonly ids: readonly number[];
}

/** The result of a function of parameter lists. */
interface Listed extends Reads {
  readonly lists: readonly (readonly Value[])[];
}

/**
 * The leaf of an instance that is not enabled. Other leaves are `-2 - n`. For an instance n is an odd number that
 * stands for an effect; for a function of parameter lists it is even and stands for a list.
 */
const dead = -1;

/**
 * The first effects are run twice, and later one in this many. This detects models that depend on a clock or on chance.
 */
const alwaysTwice = 500;
const sometimesTwice = 50;

/** The direct actions are chosen after this many states, and again whenever the number of states has doubled. */
const firstChoice = 2000;

/**
 * What the actions of a model do. For each instance, the author's function is run once for each combination of values
 * that it reads. After that its effect is replayed on ids. If the combinations rarely repeat, remembering them only costs
 * time and memory. Such an action is *direct*: it runs in every state.
 */
export class Transitions implements Waiting {
  readonly instances: Instance[] = [];
  readonly effects: Effects;
  decisions: DecisionGraph;
  /** The number of times that the author's functions were run. */
  evaluations = 0;
  readonly #model: Model<unknown>;
  readonly #layout: Layout;
  readonly #store: ValueStore;
  readonly #instanceKind: number;
  readonly #recorder: Recorder;
  readonly #aspects: Aspects;
  readonly #own: Trie;
  /**
   * The instance that a node of `#own` belongs to. For functions of parameter lists: -1 minus their place in
   * `#parameters`.
   */
  readonly #owner: number[] = [];
  /** The root of each instance in `#own`: a node or a leaf; 0 before its first run. */
  readonly #roots: number[] = [];
  /** The functions that compute parameter lists, and their roots in `#own`. */
  readonly #parameters: readonly ParameterSource[];
  readonly #parameterRoots: number[];
  /** The last result of each such function. Several actions often share one: `\E m \in msgs : A(m) \/ B(m)`. */
  readonly #lastListed: Map<ParameterSource["lists"], Listed> = new Map();
  /** The lists of instances that these functions returned. */
  readonly #lists: (readonly number[])[] = [];
  /** The ids of the current state. */
  readonly #ids: Ids;
  readonly #nodesMax: number | undefined;
  /** For each action. */
  readonly #novelty: readonly ActionNovelty[];
  #isDirect: readonly boolean[];
  /** The fixed instances of direct actions, and the places of their functions in `#parameters`. */
  #directInstances: readonly number[] = [];
  #directSources: readonly number[] = [];
  #packing: Packing;
  /** True if a variable has got its second value since the decisions were made. */
  #isOutdated = false;
  /** The number of expanded states when the direct actions were last chosen. */
  #chosenAt = 0;

  constructor(
    model: Model<unknown>,
    layout: Layout,
    store: ValueStore,
    recorder: Recorder,
    aspects: Aspects,
    fingerprints: Fingerprints,
    packing: Packing,
    nodesMax: number | undefined,
  ) {
    this.#model = model;
    this.#layout = layout;
    this.#store = store;
    this.#instanceKind = layout.variables.length;
    this.#recorder = recorder;
    this.#aspects = aspects;
    this.#own = new Trie(layout.components.length, (asked) => aspects.componentOf(asked));
    this.#ids = new Int32Array(layout.components.length);
    this.#parameters = model.actions.flatMap((action, actionIndex) =>
      (parameterFunctions(action) ?? []).map((lists) => ({
        name: `the parameters of ${action.name}`,
        actionIndex,
        lists,
      })),
    );
    this.#parameterRoots = this.#parameters.map(() => 0);
    this.#novelty = model.actions.map(
      (action) => new ActionNovelty(fixedLists(action).length, parameterFunctions(action)?.length ?? 0),
    );
    this.#isDirect = model.actions.map(() => false);
    this.#packing = packing;
    this.effects = new Effects(fingerprints, packing, {
      nameOf: (component) => layout.components[component]?.name ?? "?",
      valueOf: (component, id) => store.value(layout.components[component]!.variable.index, id),
      idOf: (component, value) => recorder.idOf(component, value),
    });
    this.#nodesMax = nodesMax;
    this.decisions = new DecisionGraph(this, packing, nodesMax);
  }

  /** Called by the store, which holds instances as values. So all workers number them in the same way. */
  addInstance(value: Value): void {
    const [actionIndex, ...parameters] = value as readonly [number, ...Value[]];
    this.instances.push({
      action: this.#model.actions[actionIndex] as Action<unknown>,
      actionIndex,
      parameters,
    });
    this.#roots.push(0);
  }

  get bytes(): number {
    return this.#own.bytes + this.decisions.bytes + this.effects.bytes;
  }

  /** Adopts another packing for rows. */
  repack(packing: Packing): void {
    this.#packing = packing;
    this.effects.repack(packing);
    this.forgetDecisions();
  }

  /** Discards the decisions. New ones choose a better order of looks, as more is known about the variables' values. */
  forgetDecisions(): void {
    this.decisions = new DecisionGraph(this, this.#packing, this.#nodesMax);
    this.#isOutdated = false;
  }

  /** Notes that a variable has a new value. */
  noteValue(id: number): void {
    if (id === 1) this.#isOutdated = true;
  }

  /** Notes that an instance was taken this many times. */
  noteSteps(instance: number, count: number): void {
    this.#novelty[this.instances[instance]!.actionIndex]!.noteSteps(count);
  }

  /** The number of expanded states at which `reconsider` is due. */
  get nextChoice(): number {
    return Math.max(firstChoice, 2 * this.#chosenAt);
  }

  /** Chooses the direct actions again, from what they have read since the last call. `expanded` counts all states so far. */
  reconsider(expanded: number): void {
    this.setDirect(this.#novelty.map((novelty) => novelty.choosesDirect(expanded - this.#chosenAt)));
    this.#chosenAt = expanded;
  }

  /** Says for each action whether it is direct. The effects of direct actions are valid only until the next walk. */
  setDirect(isDirect: readonly boolean[]): void {
    if (isDirect.every((each, action) => each === this.#isDirect[action])) return;
    this.#isDirect = isDirect;
    this.#directInstances = this.#fixedInstances(true);
    this.#directSources = this.#sources(true);
    this.forgetDecisions();
  }

  get hasDirect(): boolean {
    return this.#directInstances.length + this.#directSources.length > 0;
  }

  /** Runs the direct actions on a row, and calls `enabled` with the record of each effect. Call it last in a walk. */
  runDirect(row: Row, at: number, enabled: (record: number) => void): void {
    this.effects.beginTemporary();
    this.#packing.unpack(row, at, this.#ids);
    this.#runEach(this.#directInstances, enabled);
    for (const source of this.#directSources) this.#runEach(this.#instancesFrom(source), enabled);
  }

  #runEach(instances: readonly number[], enabled: (record: number) => void): void {
    for (const instance of instances) {
      const effect = this.#evaluate(instance);
      if (effect >= 0) enabled(this.effects.recordOf(effect));
    }
  }

  #fixedInstances(isDirect: boolean): number[] {
    return this.#model.actions.flatMap((action, index) =>
      this.#isDirect[index] === isDirect ? fixedLists(action).map((list) => this.#instance(index, list)) : [],
    );
  }

  #sources(isDirect: boolean): number[] {
    return this.#parameters.flatMap(({ actionIndex }, source) =>
      this.#isDirect[actionIndex] === isDirect ? [source] : [],
    );
  }

  /** The target at which a walk begins. */
  start(row: Row, at: number): number {
    this.effects.dropTemporary();
    if (this.#isOutdated || this.decisions.isFull) this.forgetDecisions();
    if (this.decisions.start !== 0) return this.decisions.start;
    this.#packing.unpack(row, at, this.#ids);
    const fixed = this.#fixedInstances(false).map((instance) => this.#rootOf(instance));
    const dependent = this.#sources(false).map(
      (source) => this.#parameterRoots[source] || this.#runParameters(source),
    );
    const references = [...fixed, ...dependent];
    return this.decisions.begin(references);
  }

  /** Learns the target of a node for a row. */
  learn(node: number, key: number, row: Row, at: number): number {
    this.#packing.unpack(row, at, this.#ids);
    return this.decisions.learn(node, key, this.#ids);
  }

  get setWords(): number {
    return this.#own.setWords;
  }

  component(reference: number): number {
    return this.#aspects.componentOf(this.#own.component(reference));
  }

  below(reference: number, word: number): number {
    return this.#own.below(reference, word);
  }

  valueCount(component: number): number {
    return this.#store.count(this.#layout.components[component]!.variable.index);
  }

  advance(node: number, id: number): number {
    const seen = this.#aspects.idOf(this.#own.component(node), id);
    const known = this.#own.child(node, seen);
    if (known !== 0) return known;
    const owner = this.#owner[node]!;
    if (owner >= 0) this.#run(owner);
    else this.#runParameters(-1 - owner);
    return this.#own.child(node, seen);
  }

  leaf(reference: number, enabled: number[]): readonly number[] {
    if (reference === dead) return none;
    const number = -2 - reference;
    if (number % 2 === 0) return (this.#lists[number / 2] as readonly number[]).map((i) => this.#rootOf(i));
    enabled.push(this.effects.recordOf((number - 1) / 2));
    return none;
  }

  #instance(actionIndex: number, parameters: readonly Value[]): number {
    return this.#store.id(this.#instanceKind, [actionIndex, ...parameters]);
  }

  #rootOf(instance: number): number {
    if (this.#roots[instance] === 0) this.#run(instance);
    return this.#roots[instance]!;
  }

  /** Runs an instance's effect on the current state, and remembers what it read and wrote. */
  #run(instance: number): void {
    const effect = this.#evaluate(instance);
    try {
      this.#roots[instance] = this.#insert(
        this.#roots[instance]!,
        instance,
        this.#recorder,
        effect < 0 ? dead : -3 - 2 * effect,
      );
    } catch (error) {
      throw this.#failure(error, instance);
    }
  }

  /** Runs an instance on the current state. Returns the number of its new effect; -1 if it is not enabled. */
  #evaluate(instance: number): number {
    const { action, actionIndex, parameters } = this.instances[instance]!;
    const recorder = this.#recorder;
    const isDirect = this.#isDirect[actionIndex]!;
    this.evaluations++;
    enter(action.name);
    try {
      const result = recorder.write(this.#ids, isDirect, action, parameters);
      const taken = isTaken(result);
      if (this.evaluations <= alwaysTwice || this.evaluations % sometimesTwice === 0) {
        const once = this.#done(result);
        const again = this.#done(recorder.write(this.#ids, isDirect, action, parameters));
        if (!same(once, again)) throw new ModelError(dependsOnMore);
      }
      this.#novelty[actionIndex]!.noteCall(instance, recorder.ids, taken);
      return taken ? this.#addEffect(instance) : -1;
    } catch (error) {
      throw this.#failure(error, instance);
    } finally {
      leave();
    }
  }

  #failure(error: unknown, instance: number): Error {
    const { action, parameters } = this.instances[instance]!;
    return failureOf(error, action.name, action.effect, parameters);
  }

  /** What the last effect read and wrote, as one list. */
  #done(result: unknown): readonly number[] {
    const { reads, ids, written, updated } = this.#recorder;
    const writtenIds = written.map((component) => this.#recorder.writtenId(component));
    return [
      Number(result === disabled),
      reads.length,
      written.length,
      ...reads,
      ...ids,
      ...written,
      ...writtenIds,
      ...updated,
    ];
  }

  #addEffect(instance: number): number {
    const { reads, ids, written, updated, changes } = this.#recorder;
    // Looks up all ids first, because new values move the hashes.
    const writeIds = written.map((component) => this.#recorder.writtenId(component));
    return this.effects.add({ instance, reads, readIds: ids, writes: written, writeIds, updated, changes });
  }

  /** Runs a function of parameter lists on the current state, and remembers its result. Returns its root. */
  #runParameters(source: number): number {
    const { name, lists } = this.#parameters[source]!;
    const instances = this.#instancesFrom(source);
    const leaf = instances.length === 0 ? dead : -2 - 2 * (this.#lists.push(instances) - 1);
    const root = attempt(name, lists, () =>
      this.#insert(this.#parameterRoots[source]!, -1 - source, this.#lastListed.get(lists)!, leaf),
    );
    this.#parameterRoots[source] = root;
    return root;
  }

  #instancesFrom(source: number): number[] {
    const { name, actionIndex, lists } = this.#parameters[source]!;
    return attempt(name, lists, () => {
      const { ids, lists: found } = this.#listed(lists);
      this.#novelty[actionIndex]!.noteCall(-1 - source, ids, false);
      this.#novelty[actionIndex]!.noteLists(found.length);
      return found.map((list) => this.#instance(actionIndex, list));
    });
  }

  /** The result of a function of parameter lists in the current state. */
  #listed(lists: ParameterSource["lists"]): Listed {
    const [aspects, recorder] = [this.#aspects, this.#recorder];
    const last = this.#lastListed.get(lists);
    if (
      last?.reads.every(
        (read, i) => aspects.idOf(read, this.#ids[aspects.componentOf(read)]!) === last.ids[i],
      )
    )
      return last;
    const found = recorder.readThrough(this.#ids, () => listsOf(lists(recorder.now as Now<unknown>)));
    const listed = { reads: recorder.reads.slice(), ids: recorder.ids.slice(), lists: found };
    this.#lastListed.set(lists, listed);
    return listed;
  }

  /** Adds what an evaluation has read to the trie of its owner. */
  #insert(root: number, owner: number, { reads, ids }: Reads, leaf: number): number {
    const before = this.#own.nodeCount;
    const inserted = this.#own.insert(root, reads, ids, leaf);
    for (let node = before; node < this.#own.nodeCount; node++) this.#owner[node] = owner;
    return inserted;
  }
}

const none: readonly number[] = [];
