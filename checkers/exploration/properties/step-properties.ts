import {
  fixedLists,
  toPropertyResult,
  parameterFunctions,
  vacuous,
  type PropertyResult,
  type Model,
  type Now,
  type StepProperty,
  type Taken,
  type Value,
} from "../../../model/specification/index.ts";
import type { Effects } from "../steps/effects.ts";
import { Firsts } from "../steps/firsts.ts";
import type { Recorder } from "../steps/read-recorder.ts";
import { field } from "../steps/effect-record.ts";
import type { Knowledge } from "./property-knowledge.ts";
import { EffectLists } from "./effect-lists.ts";
import type { Packing, Row } from "../states/packing.ts";
import { outcome, Outcomes } from "./outcomes.ts";
import type { Predicate } from "./predicates.ts";
import { attempt } from "../steps/attempt.ts";
import type { Transitions } from "../steps/transitions.ts";
import { missing, Trie } from "../steps/trie.ts";

/*
 * The engine's terms in this file:
 * - A *component* is a variable or an entry of a table, such as `epoch[s1]`. An *id* stands for its value.
 * - A *record* is the offset of an effect's data in `Effects.records`.
 * - `Knowledge` is what the workers share: flags, and the components that each property has ever read.
 * - A step *exercises* a property if the result is not `vacuous`.
 */

/** Stands for an id that differs between the steps of one effect. */
const unknownId = -1;

/** A step property with one of its parameter lists. */
interface Part {
  readonly name: string;
  readonly evaluate: (before: Now<unknown>, after: Now<unknown>, taken: Taken) => PropertyResult;
  /** The function that the model's author wrote. */
  readonly author: unknown;
  /** True if the property takes the action as an argument. */
  readonly namesAction: boolean;
  /**
   * Its predicate, which checks steps that change nothing that the property reads. It also holds what the
   * property has read.
   */
  readonly predicate: number;
  /** True if that predicate cannot tell, so that all steps must be checked. */
  readonly needsAllSteps: boolean;
  /** The flag in `Knowledge` that says that a step has exercised the property. */
  readonly exercised: number;
  /** The flags that say that a step which changes nothing might exercise the property, or violate it. */
  readonly mayExercise: number;
  readonly mayBreak: number;
  /** Its remembered results, in the trie. */
  readonly outcomes: Outcomes;
  readonly firsts: Firsts;
}

/**
 * A lookup in a part's trie that the effect alone does not decide, so each of its steps must finish it.
 * `reference` is the node at which to continue, `outcome.false`, or `missing`.
 */
interface PendingLookup {
  readonly part: number;
  readonly reference: number;
}

/**
 * Checks the properties of steps. A step is a row (the packed state before it) and the record of an effect
 * (what an action has read and written). Many steps have the same effect.
 *
 * Results are remembered in a trie over the ids of the values that a property has read. A positive reference
 * is a node, and a negative one is an `outcome`. With n components in a state, a node asks for a position:
 *
 *     0 to n - 1     a component of the state before
 *     n to 2n - 1    a component of the state after
 *     2n             the instance: the action with its parameters
 *
 * Most results are decided once for each effect. If it has read epoch 1 and written epoch 2, then
 * `after.epoch >= before.epoch` holds in all its steps. Otherwise each step continues the lookup in its row.
 *
 * If a step writes nothing that a property has ever read, the states before and after look the same to the
 * property. Such steps are not checked one by one. Instead, each new state is checked as if it followed
 * itself. Only if that could violate or exercise the property, all steps are checked.
 */
export class StepProperties {
  readonly parts: readonly Part[];
  readonly effectLists: EffectLists<PendingLookup>;
  readonly #effects: Effects;
  readonly #components: number;
  /** The position of the instance in a step: 2n. */
  readonly #instancePosition: number;
  readonly #trie: Trie = new Trie();
  readonly #knowledge: Knowledge;
  /** The current step: ids before, ids after, the instance. */
  readonly #step: Int32Array;
  readonly #recorder: Recorder;
  readonly #transitions: Transitions;
  readonly #taken: Taken;
  /** Like `#step`, with only the ids that the current effect read and wrote. The others are `unknownId`. */
  readonly #known: Int32Array;
  #packing: Packing;
  /** The version of `#knowledge` at the last `catchUp`. */
  #version = -1;
  /** For each set of changed components: the parts that it affects. */
  #affectedBy: (readonly number[])[] = [];

  /** `firstPredicate` and `firstFlag` are the first numbers that belong to step properties in `knowledge`. */
  constructor(
    model: Model<unknown>,
    recorder: Recorder,
    transitions: Transitions,
    knowledge: Knowledge,
    packing: Packing,
    firstPredicate: number,
    firstFlag: number,
  ) {
    const { effects, instances } = transitions;
    this.#effects = effects;
    this.#recorder = recorder;
    this.#transitions = transitions;
    this.#knowledge = knowledge;
    this.#packing = packing;
    this.#components = packing.word.length;
    this.#instancePosition = 2 * this.#components;
    this.#step = new Int32Array(this.#instancePosition + 1);
    this.#known = new Int32Array(this.#instancePosition + 1);
    this.effectLists = new EffectLists(effects, field.steps, keyOf);
    this.#taken = trackedTaken(() => {
      const { action, parameters } = instances[recorder.readId(this.#instancePosition)]!;
      return { action: action.name, parameters };
    });
    this.parts = partsOf(model, this.#trie, this.#step.length, firstPredicate, firstFlag);
  }

  get bytes(): number {
    return this.#trie.bytes;
  }

  /** True if there are step properties. */
  get any(): boolean {
    return this.parts.length > 0;
  }

  /** Adopts what other workers have learnt, and a new packing. Call it before expanding rows. */
  catchUp(packing: Packing = this.#packing): void {
    const { version } = this.#knowledge;
    if (version === this.#version && packing === this.#packing) return;
    this.#version = version;
    this.#packing = packing;
    this.effectLists.forget();
    this.#affectedBy = [];
  }

  /** The name of the first property that a step violates. `record` is the record of its effect. */
  check(record: number, row: Row, rowOffset: number): string | undefined {
    const lookups =
      this.effectLists.get(record) ??
      this.effectLists.set(record, this.#findPendingLookups(record, row, rowOffset));
    let broken: string | undefined;
    for (const { part, reference } of lookups) {
      let leaf = reference;
      while (leaf > 0)
        leaf = this.#trie.child(leaf, this.#idIn(this.#trie.component(leaf), record, row, rowOffset));
      if (leaf === missing) leaf = this.#learn(part, record, row, rowOffset);
      else this.parts[part]!.outcomes.noteFound();
      this.#noteExercised(part, leaf);
      if (leaf === outcome.false) broken ??= this.parts[part]!.name;
    }
    return broken;
  }

  /** True if a step violates the property with this name. */
  breaks(name: string, record: number, row: Row, rowOffset: number): boolean {
    return this.parts.some(
      (part, index) => part.name === name && this.#learn(index, record, row, rowOffset) === outcome.false,
    );
  }

  /**
   * Follows each affected part's trie as far as the effect's own reads and writes lead, and returns what is
   * undecided.
   */
  #findPendingLookups(record: number, row: Row, rowOffset: number): PendingLookup[] {
    this.catchUp();
    const effect = this.#effects.records[record + field.effect]!;
    const set = this.#effects.changedSet(effect);
    let affected = this.#affectedBy[set];
    if (affected === undefined) {
      const changed = this.#effects.changedSets[set]!;
      affected = [...this.parts.keys()].filter((part) => this.#isAffected(part, changed));
      this.#affectedBy[set] = affected;
    }
    if (affected.length === 0) return [];

    this.#loadKnownIds(effect, record);
    return affected.flatMap((part) => {
      const reference = this.#followKnownIds(part, record, row, rowOffset);
      if (reference === outcome.true) this.#noteExercised(part, reference);
      const holdsInAllSteps = reference === outcome.true || reference === outcome.vacuous;
      return holdsInAllSteps ? [] : [{ part, reference }];
    });
  }

  /** Follows a part's trie until it ends or asks for an id that `#known` lacks. Returns that reference. */
  #followKnownIds(part: number, record: number, row: Row, rowOffset: number): number {
    const { outcomes } = this.parts[part]!;
    if (outcomes.root === missing) this.#learn(part, record, row, rowOffset);
    let reference = outcomes.root;
    while (reference > 0) {
      const id = this.#known[this.#trie.component(reference)]!;
      if (id === unknownId) break;
      let next = this.#trie.child(reference, id);
      if (next === missing && !outcomes.isDirect) {
        // Learns the path for this step. Then the trie is known at least as far as this effect decides it.
        this.#learn(part, record, row, rowOffset);
        next = this.#trie.child(reference, id);
      }
      reference = next;
    }
    return reference;
  }

  /** True if a part must be checked in steps that change these components. */
  #isAffected(part: number, changed: readonly number[]): boolean {
    const { predicate, needsAllSteps, exercised, mayExercise, mayBreak } = this.parts[part]!;
    const knowledge = this.#knowledge;
    if (needsAllSteps || knowledge.flag(mayBreak)) return true;
    if (knowledge.flag(mayExercise) && !knowledge.flag(exercised)) return true;
    return changed.some((component) => knowledge.reads(predicate, component));
  }

  /** Fills `#known` with what an effect determines for all its steps. */
  #loadKnownIds(effect: number, record: number): void {
    const known = this.#known.fill(unknownId);
    const components = this.#components;
    this.#effects.forEachRead(effect, (component, id) => {
      // What the effect has read stays the same, unless a write below replaces it.
      known[component] = known[components + component] = id;
    });
    this.#effects.forEachWrite(effect, (component, id) => {
      known[components + component] = id;
    });
    known[this.#instancePosition] = this.#effects.records[record + field.instance]!;
  }

  /** The id at one position of a step, without unpacking the others. */
  #idIn(position: number, record: number, row: Row, rowOffset: number): number {
    const components = this.#components;
    if (position < components) return this.#packing.idAt(position, row, rowOffset);
    if (position === this.#instancePosition) return this.#effects.records[record + field.instance]!;
    return this.#effects.idAfter(record, position - components, row, rowOffset);
  }

  /** A part's outcome in one step. It runs the author's function unless the outcome is remembered. */
  #learn(index: number, record: number, row: Row, rowOffset: number): number {
    const part = this.parts[index]!;
    this.#loadStep(record, row, rowOffset);
    const known = part.outcomes.find(this.#step);
    if (known !== missing) return known;
    const recorder = this.#recorder;
    const components = this.#components;
    const seesGhosts = true;
    const leaf = attempt(part.name, part.author, () =>
      part.outcomes.learn(recorder, this.#step, seesGhosts, (before) =>
        part.evaluate(before, recorder.trackState(components), this.#taken),
      ),
    );
    this.#publishReads(part, leaf);
    return leaf;
  }

  /** Reports what a part has just read: to the workers for `#isAffected`, and to the audit's suspects. */
  #publishReads(part: Part, leaf: number): void {
    const reads = this.#recorder.reads
      .filter((position) => position < this.#instancePosition)
      .map((position) => position % this.#components);
    for (const component of reads) this.#knowledge.noteRead(part.predicate, component);
    const { instances, suspects } = this.#transitions;
    const { actionIndex } = instances[this.#step[this.#instancePosition]!]!;
    // Leaves are negative, but `Firsts` counts results from 0 to 3.
    const urgency = part.firsts.note(this.#recorder, -leaf);
    suspects.add(actionIndex, urgency, reads);
  }

  #loadStep(record: number, row: Row, rowOffset: number): void {
    const step = this.#step;
    const components = this.#components;
    this.#packing.unpack(row, rowOffset, step);
    step.copyWithin(components, 0, components);
    const effect = this.#effects.records[record + field.effect]!;
    this.#effects.forEachWrite(effect, (component, id) => {
      step[components + component] = id;
    });
    step[this.#instancePosition] = this.#effects.records[record + field.instance]!;
  }

  #noteExercised(part: number, leaf: number): void {
    if (leaf !== outcome.vacuous) this.#knowledge.setFlag(this.parts[part]!.exercised);
  }
}

/** The number of flags for each step property. The first one means "exercised". */
export const stepFlags = 3;

function partsOf(
  model: Model<unknown>,
  trie: Trie,
  positions: number,
  firstPredicate: number,
  firstFlag: number,
): Part[] {
  const areFixed = model.actions.every((action) => parameterFunctions(action) === undefined);
  let predicate = firstPredicate;
  return (model.stepProperties ?? []).flatMap((property, index) => {
    const namesAction = takesActionArgument(property);
    const firsts = new Firsts(positions, property.holds);
    const flag = firstFlag + stepFlags * index;
    return property.parameters.map((list): Part => ({
      name: property.name,
      evaluate: (before, after, taken) => property.holds(before, after, ...list, taken),
      author: property.holds,
      namesAction,
      predicate: predicate++,
      needsAllSteps: namesAction && !areFixed,
      exercised: flag,
      mayExercise: flag + 1,
      mayBreak: flag + 2,
      outcomes: new Outcomes(trie),
      firsts,
    }));
  });
}

/**
 * The properties as predicates on states, for steps that change nothing. They are checked for every action.
 */
export function stutteringPredicates(
  model: Model<unknown>,
  parts: readonly Part[],
  recorder: Recorder,
): Predicate[] {
  const all: readonly Taken[] = model.actions.flatMap((action) =>
    fixedLists(action).map((parameters) => ({ action: action.name, parameters })),
  );
  return parts.map((part) => ({
    name: part.name,
    kind: "stuttering",
    evaluate: part.needsAllSteps ? () => false : stutteringOf(part, all, recorder),
    author: part.author,
    trueFlag: part.mayExercise,
    falseFlag: part.mayBreak,
  }));
}

/**
 * Checks a property on a step that changes nothing, for each of these actions. False means that all real
 * steps must be checked. An error also gives false, because the model may never take such a step.
 */
function stutteringOf(
  { evaluate, namesAction }: Part,
  all: readonly Taken[],
  recorder: Recorder,
): Predicate["evaluate"] {
  // A property can look at the action without naming it: `(...all) => ...`.
  let hasReadAction = false;
  const unnamed = trackedTaken(() => {
    hasReadAction = true;
    return { action: "", parameters: [] };
  });
  const actions = namesAction ? all : [unnamed];
  return (now) => {
    hasReadAction = false;
    // With one object on both sides, `equal(before.votes, after.votes)` would read nothing.
    const after = recorder.trackState(0);
    try {
      const evaluation = conjunction(actions.map((taken) => toPropertyResult(evaluate(now, after, taken))));
      return !hasReadAction && evaluation;
    } catch {
      return false;
    }
  };
}

/** An action with its parameters that calls `onRead` whenever a property looks at it. */
function trackedTaken(onRead: () => Taken): Taken {
  return {
    get action(): string {
      return onRead().action;
    },
    get parameters(): readonly Value[] {
      return onRead().parameters;
    },
  };
}

function conjunction(evaluations: readonly PropertyResult[]): PropertyResult {
  if (evaluations.includes(false)) return false;
  return evaluations.includes(true) ? true : vacuous;
}

/** True if a property takes one more argument than the states and its parameters: the action of the step. */
function takesActionArgument({ parameters, holds }: StepProperty<unknown>): boolean {
  return holds.length > 2 + (parameters[0]?.length ?? 0);
}

function keyOf(lookups: readonly PendingLookup[]): string {
  return lookups.map(({ part, reference }) => `${part}:${reference}`).join();
}
