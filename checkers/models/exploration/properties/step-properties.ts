import type { Taken } from "../../../../model/specification/index.ts";
import type { Packing, Row } from "../states/layout.ts";
import { attempt } from "../steps/attempt.ts";
import type { Effects, WriteSet } from "../steps/effects.ts";
import { Firsts } from "../steps/firsts.ts";
import type { Recorder } from "../steps/read-recorder.ts";
import type { Transitions } from "../steps/transitions.ts";
import { isNode, missing, Trie } from "../steps/trie.ts";
import { EffectLists } from "./effect-lists.ts";
import { outcome, Outcomes, resultNumber } from "./outcomes.ts";
import type { Knowledge } from "./property-knowledge.ts";
import { trackedTaken, type StepPredicate } from "./step-predicates.ts";

/** Stands for an id that differs between the steps of one effect. */
const unknownId = -1;

/** A result of a predicate: `outcome.true`, `outcome.false` or `outcome.vacuous`. All three are negative. */
type Leaf = number;

/** How far a lookup in a trie has come: to a node (positive), to a `Leaf`, or to a `missing` child (0). */
type Reference = number;

/** A step predicate with its remembered results. */
interface CachedPredicate extends StepPredicate {
  readonly outcomes: Outcomes;
}

/** A lookup in a predicate's trie that the effect alone does not decide, so each step must finish it. */
interface PendingLookup {
  readonly predicate: CachedPredicate;
  /** The node at which to continue, `outcome.false`, or `missing`. */
  readonly reference: Reference;
}

/** The parts of a `Program` that step properties use. */
interface StepContext {
  readonly recorder: Recorder;
  readonly transitions: Transitions;
  readonly knowledge: Knowledge;
  readonly packing: Packing;
}

/**
 * Checks the properties of steps. A step is a row (the packed state before it) and the record of an effect
 * (what an action has read and written). Many steps have the same effect.
 *
 * Results are remembered in a trie over the ids of the values that a property has read. Its leaves are
 * `outcome`s. With n components in a state, a node asks for the id at one *position* of the step:
 *
 *     0 to n - 1     a component of the state before
 *     n to 2n - 1    a component of the state after
 *     2n             the instance: the action with its parameters
 *
 * A lookup has two parts, and most end in the first:
 *
 * 1. Once for each effect, `#beginLookup` uses the ids that the effect has read and written. If it has read
 *    epoch 1 and written epoch 2, then `after.epoch >= before.epoch` holds in all its steps.
 * 2. If the trie asks for another id, `#finishLookup` continues for each step, with the ids in its row.
 *
 * Methods get a step as three values, `record, rows, rowStart`, so that no step needs an object of its own.
 *
 * A step that writes nothing that a property has ever read *stutters* for that property. It is skipped,
 * unless the property's flags say that stuttering could matter.
 */
export class StepProperties {
  readonly effectLists: EffectLists<PendingLookup>;
  readonly #predicates: readonly CachedPredicate[];
  readonly #context: StepContext;
  readonly #effects: Effects;
  readonly #trie: Trie = new Trie();
  /** By the name of a property: what decides whether a call deserves an audit. */
  readonly #firsts: ReadonlyMap<string, Firsts>;
  readonly #affectedPredicates: Map<WriteSet, readonly CachedPredicate[]> = new Map();

  readonly #componentCount: number;
  readonly #instancePosition: number;
  /** The id at each position of the step that is being evaluated. */
  readonly #stepIds: Int32Array;
  /** Like `#stepIds`, with only the ids that an effect has read and written. The others are `unknownId`. */
  readonly #effectIds: Int32Array;
  /** The action of that step, as a property gets it. Looking at it counts as a read. */
  readonly #takenAction: Taken;

  #packing: Packing;
  /** The version of `Knowledge` at the last `catchUp`. */
  #version: number | undefined;

  constructor(predicates: readonly StepPredicate[], context: StepContext) {
    const { recorder, transitions, packing } = context;
    this.#context = context;
    this.#effects = transitions.effects;
    this.#packing = packing;

    this.#componentCount = packing.componentCount;
    this.#instancePosition = 2 * packing.componentCount;
    const positionCount = this.#instancePosition + 1;
    this.#stepIds = new Int32Array(positionCount);
    this.#effectIds = new Int32Array(positionCount);
    this.#takenAction = trackedTaken(() => {
      const { action, parameters } = transitions.instances[recorder.readId(this.#instancePosition)]!;
      return { action: action.name, parameters };
    });

    this.#predicates = predicates.map((predicate) => ({ ...predicate, outcomes: new Outcomes(this.#trie) }));
    this.#firsts = new Map(predicates.map(({ name, author }) => [name, new Firsts(positionCount, author)]));
    this.effectLists = new EffectLists(this.#effects.records, "stepProperties", keyOf);
  }

  get bytes(): number {
    return this.#trie.bytes;
  }

  /** True if there are step properties. */
  get any(): boolean {
    return this.#predicates.length > 0;
  }

  /** Adopts what other workers have learnt, and a new packing. Call it before expanding rows. */
  catchUp(packing: Packing = this.#packing): void {
    const { version } = this.#context.knowledge;
    if (version === this.#version && packing === this.#packing) return;
    this.#version = version;
    this.#packing = packing;

    this.effectLists.forget();
    this.#affectedPredicates.clear();
  }

  /** The name of the first property that a step violates. */
  check(record: number, rows: Row, rowStart: number = 0): string | undefined {
    let lookups = this.effectLists.get(record);
    if (lookups === undefined) {
      // The new list must be based on all that is known now. Catching up may outdate the other lists.
      this.catchUp();
      lookups = this.effectLists.set(record, this.#findPendingLookups(record, rows, rowStart));
    }

    let violated: string | undefined;
    for (const lookup of lookups) {
      const result = this.#finishLookup(lookup, record, rows, rowStart);
      if (result !== outcome.vacuous) this.#noteExercised(lookup.predicate);
      if (result === outcome.false) violated ??= lookup.predicate.name;
    }
    return violated;
  }

  /** True if a step violates the property with this name. */
  breaks(name: string, record: number, row: Row): boolean {
    const predicates = this.#predicates.filter((predicate) => predicate.name === name);
    return predicates.some(
      (predicate) => this.#evaluateAndRemember(predicate, record, row) === outcome.false,
    );
  }

  /** Decides what the effect's own reads and writes can decide, and returns the rest. */
  #findPendingLookups(record: number, rows: Row, rowStart: number): PendingLookup[] {
    const affectedPredicates = this.#findAffected(this.#effects.writeSetOf(record));
    if (affectedPredicates.length === 0) return [];

    this.#loadEffectIds(record);
    const lookups: PendingLookup[] = [];
    for (const predicate of affectedPredicates) {
      const reference = this.#beginLookup(predicate, record, rows, rowStart);
      // True and vacuous results need no more work in any step of this effect. A false one stays in the list,
      // so that `check` reports it.
      if (reference === outcome.true) this.#noteExercised(predicate);
      else if (reference !== outcome.vacuous) lookups.push({ predicate, reference });
    }
    return lookups;
  }

  /** The predicates that must be checked in steps that write these components. */
  #findAffected(writeSet: WriteSet): readonly CachedPredicate[] {
    let affectedPredicates = this.#affectedPredicates.get(writeSet);
    if (affectedPredicates === undefined) {
      affectedPredicates = this.#predicates.filter((predicate) => this.#isAffected(predicate, writeSet));
      this.#affectedPredicates.set(writeSet, affectedPredicates);
    }
    return affectedPredicates;
  }

  #isAffected({ index, needsAllSteps, flags }: StepPredicate, { components }: WriteSet): boolean {
    const { knowledge } = this.#context;
    // If the property can be false for two equal states, even a step that writes nothing it reads can break
    // it.
    if (needsAllSteps || knowledge.flag(flags.stutteringViolates)) return true;
    // Such a step may also be the only kind that exercises the property. That matters until one step has.
    if (knowledge.flag(flags.stutteringExercises) && !knowledge.flag(flags.exercised)) return true;
    return components.some((component) => knowledge.reads(index, component));
  }

  #loadEffectIds(record: number): void {
    const ids = this.#effectIds.fill(unknownId);
    this.#effects.forEachRead(record, (component, id) => {
      ids[component] = id;
    });
    this.#completeStep(ids, record);
  }

  /** Given the ids of the state before, fills in those of the state after and the instance. */
  #completeStep(ids: Int32Array, record: number): void {
    const afterStart = this.#componentCount;
    ids.copyWithin(afterStart, 0, afterStart);
    this.#effects.forEachWrite(record, (component, id) => {
      ids[afterStart + component] = id;
    });
    ids[this.#instancePosition] = this.#effects.instanceOf(record);
  }

  /**
   * Follows a predicate's trie until it ends or asks for an id that `#effectIds` lacks. Where the trie lacks
   * a part, the given step serves as a sample of the effect: evaluating it adds that part.
   */
  #beginLookup(predicate: CachedPredicate, record: number, rows: Row, rowStart: number): Reference {
    const { outcomes } = predicate;
    if (outcomes.root === missing) this.#evaluateAndRemember(predicate, record, rows, rowStart);

    let reference = outcomes.root;
    while (isNode(reference)) {
      const id = this.#effectIds[this.#trie.component(reference)]!;
      if (id === unknownId) break;

      // A direct predicate has stopped remembering results, so its child would stay missing.
      const lacksChild = this.#trie.child(reference, id) === missing;
      if (lacksChild && !outcomes.isDirect) this.#evaluateAndRemember(predicate, record, rows, rowStart);
      reference = this.#trie.child(reference, id);
    }
    return reference;
  }

  #finishLookup(lookup: PendingLookup, record: number, rows: Row, rowStart: number): Leaf {
    let { reference } = lookup;
    while (isNode(reference)) {
      const id = this.#idAt(this.#trie.component(reference), record, rows, rowStart);
      reference = this.#trie.child(reference, id);
    }
    if (reference === missing) return this.#evaluateAndRemember(lookup.predicate, record, rows, rowStart);

    lookup.predicate.outcomes.noteFound();
    return reference;
  }

  /** The id at one position of a step, without unpacking the others. */
  #idAt(position: number, record: number, rows: Row, rowStart: number): number {
    if (position < this.#componentCount) return this.#packing.idAt(position, rows, rowStart);
    if (position === this.#instancePosition) return this.#effects.instanceOf(record);
    return this.#effects.idAfter(record, position - this.#componentCount, rows, rowStart);
  }

  /** A predicate's outcome in one step. It runs the author's function unless the outcome is remembered. */
  #evaluateAndRemember(predicate: CachedPredicate, record: number, rows: Row, rowStart: number = 0): Leaf {
    const { name, author, evaluate, outcomes } = predicate;
    const { recorder } = this.#context;
    this.#packing.unpack(rows, rowStart, this.#stepIds);
    this.#completeStep(this.#stepIds, record);

    const cachedResult = outcomes.find(this.#stepIds);
    if (cachedResult !== missing) return cachedResult;

    const seesGhosts = true;
    const result = attempt(name, author, () =>
      outcomes.learn(recorder, this.#stepIds, seesGhosts, (before) =>
        evaluate(before, recorder.trackState(this.#componentCount), this.#takenAction),
      ),
    );
    this.#publishReads(predicate, recorder, record, result);
    return result;
  }

  /** `recorder` holds the reads of an evaluation. This reports them to the workers, and to the audit. */
  #publishReads({ name, index }: StepPredicate, recorder: Recorder, record: number, result: Leaf): void {
    const { knowledge, transitions } = this.#context;
    // A component counts as read, whether the read was in the state before or in the state after.
    const components = recorder.reads
      .filter((position) => position !== this.#instancePosition)
      .map((position) => position % this.#componentCount);
    for (const component of components) knowledge.noteRead(index, component);

    const { actionIndex } = transitions.instances[this.#effects.instanceOf(record)]!;
    const urgency = this.#firsts.get(name)!.note(recorder, resultNumber(result));
    transitions.suspects.add(actionIndex, urgency, components);
  }

  #noteExercised({ flags }: StepPredicate): void {
    this.#context.knowledge.setFlag(flags.exercised);
  }
}

function keyOf(lookups: readonly PendingLookup[]): string {
  return lookups.map(({ predicate, reference }) => `${predicate.index}:${reference}`).join();
}
