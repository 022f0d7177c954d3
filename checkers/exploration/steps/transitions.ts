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
import { attempt, dependsOnMore } from "./attempt.ts";
import { DecisionGraph, type Waiting } from "./decisions.ts";
import { Effects } from "./effects.ts";
import type { Fingerprints } from "../states/fingerprints.ts";
import type { Layout } from "../states/layout.ts";
import type { Ids, Packing, Row } from "../states/packing.ts";
import type { Recorder } from "./read-recorder.ts";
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
  readonly actionIndex: number;
  readonly lists: ParametersOf<unknown, readonly Value[]>;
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

/**
 * What the actions of a model do. For each instance, the author's function is run once for each combination of values
 * that it reads. After that its effect is replayed on ids.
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
  /** The lists of instances that these functions returned. */
  readonly #lists: (readonly number[])[] = [];
  /** The ids of the current state. */
  readonly #ids: Ids;
  readonly #nodesMax: number | undefined;
  #packing: Packing;
  /** True if a variable has got its second value since the decisions were made. */
  #isOutdated = false;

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
      (parameterFunctions(action) ?? []).map((lists) => ({ actionIndex, lists })),
    );
    this.#parameterRoots = this.#parameters.map(() => 0);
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

  /** The target at which a walk begins. */
  start(row: Row, at: number): number {
    if (this.#isOutdated || this.decisions.isFull) this.forgetDecisions();
    if (this.decisions.start !== 0) return this.decisions.start;
    this.#packing.unpack(row, at, this.#ids);
    const fixed = this.#model.actions.flatMap((action, actionIndex) =>
      fixedLists(action).map((list) => this.#rootOf(this.#instance(actionIndex, list))),
    );
    const dependent = this.#parameterRoots.map((root, index) =>
      root === 0 ? this.#runParameters(index) : root,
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
    const { action, parameters } = this.instances[instance]!;
    const recorder = this.#recorder;
    this.evaluations++;
    this.#roots[instance] = attempt(
      action.name,
      action.effect,
      () => {
        const effect = (): unknown =>
          recorder.write(this.#ids, () =>
            action.effect(recorder.now as Now<unknown>, recorder.next, ...parameters),
          );
        const result = effect();
        const taken = isTaken(result);
        if (this.evaluations <= alwaysTwice || this.evaluations % sometimesTwice === 0) {
          const once = this.#done(result);
          if (this.#done(effect()) !== once) throw new ModelError(dependsOnMore);
        }
        const leaf = !taken ? dead : -3 - 2 * this.#addEffect(instance);
        return this.#insert(this.#roots[instance]!, instance, leaf);
      },
      parameters,
    );
  }

  /** What the last effect read and wrote, as a text. */
  #done(result: unknown): string {
    const { reads, ids, written, updated } = this.#recorder;
    const writtenIds = written.map((component) => this.#recorder.writtenId(component));
    return [result === disabled ? "disabled" : "enabled", reads, ids, written, writtenIds, updated].join(";");
  }

  #addEffect(instance: number): number {
    const { reads, ids, written, updated, changes } = this.#recorder;
    // Looks up all ids first, because new values move the hashes.
    const writeIds = written.map((component) => this.#recorder.writtenId(component));
    return this.effects.add({ instance, reads, readIds: ids, writes: written, writeIds, updated, changes });
  }

  #runParameters(index: number): number {
    const { actionIndex, lists } = this.#parameters[index]!;
    const recorder = this.#recorder;
    const root = attempt(`the parameters of ${this.#model.actions[actionIndex]?.name}`, lists, () => {
      const found = recorder.readThrough(this.#ids, () => listsOf(lists(recorder.now as Now<unknown>)));
      const instances = found.map((list) => this.#instance(actionIndex, list));
      const leaf = instances.length === 0 ? dead : -2 - 2 * (this.#lists.push(instances) - 1);
      return this.#insert(this.#parameterRoots[index]!, -1 - index, leaf);
    });
    this.#parameterRoots[index] = root;
    return root;
  }

  /** Adds what the last evaluation read to the trie of its owner. */
  #insert(root: number, owner: number, leaf: number): number {
    const before = this.#own.nodeCount;
    const { reads, ids } = this.#recorder;
    const inserted = this.#own.insert(root, reads, ids, leaf);
    for (let node = before; node < this.#own.nodeCount; node++) this.#owner[node] = owner;
    return inserted;
  }
}

const none: readonly number[] = [];
