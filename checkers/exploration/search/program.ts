import {
  ModelError,
  type Hash,
  type Model,
  type Now,
  type Value,
} from "../../../model/specification/index.ts";
import { Effects } from "../steps/effects.ts";
import { Auditor, orderFlags, type AuditScope } from "./auditor.ts";
import type { FieldPair } from "../states/field-orders.ts";
import { Fingerprints } from "../states/fingerprints.ts";
import type { Permutation } from "../states/permuted-hashes.ts";
import { Knowledge } from "../properties/property-knowledge.ts";
import { layoutOf, stateOf, swappedEntries, type Layout } from "../states/layout.ts";
import { shapeMask } from "../steps/effect-record.ts";
import {
  fieldBitsMax,
  firstPacking,
  Packing,
  widened,
  widestPacking,
  type Ids,
  type Row,
} from "../states/packing.ts";
import { observerPredicate, Predicates, statePredicates } from "../properties/predicates.ts";
import { attempt } from "../steps/attempt.ts";
import { Recorder } from "../steps/read-recorder.ts";
import { StepProperties, stepFlags, stutteringPredicates } from "../properties/step-properties.ts";
import { Transitions } from "../steps/transitions.ts";
import { firstInteger } from "../states/value-bodies.ts";
import { ValueStore } from "../states/value-store.ts";

/** Options that change how a model is explored. */
export interface ProgramOptions {
  /** Ignore the model's ghosts when states are compared. */
  readonly view: boolean;
  /** The permutations under which states count as one, without the identity permutation. */
  readonly permutations: readonly Permutation[];
  /**
   * Use one word for each component, so that rows never have to be converted. For searches that keep rows for
   * a long time.
   */
  readonly unpacked?: boolean;
  /** True if other workers or checkpoints need the values that are met. */
  readonly isShared?: boolean;
  readonly audit: AuditScope;
  /** See `ExplorationOptions`. */
  readonly observe?: ((now: Now<unknown>) => void) | undefined;
  /** What all workers know about properties, if there are several workers. */
  readonly knowledge?: SharedArrayBuffer;
}

/**
 * A model as one worker runs it: the layout of its rows, and everything that was learnt about its actions and
 * properties.
 *
 * The store gives each value a small id. A row holds the ids of a state in bit fields, and a packing says how
 * wide these are. Workers must agree on the numbers of instances (actions with parameters) and of packings,
 * so these go through the store as values, too. A packing is *announced* when it appears there, and *adopted*
 * later, when no rows are being expanded.
 */
export class Program {
  readonly model: Model<unknown>;
  readonly layout: Layout;
  readonly store: ValueStore;
  readonly recorder: Recorder;
  readonly fingerprints: Fingerprints;
  readonly transitions: Transitions;
  readonly knowledge: Knowledge;
  readonly predicates: Predicates;
  readonly stepProperties: StepProperties;
  readonly auditor: Auditor;
  /** All packings so far. New rows have the last one. */
  readonly packings: Packing[] = [];
  readonly #packingKind: number;
  /** Packings that were read from the log but are not used yet. */
  #announced: Packing[] = [];
  readonly #ids: Ids;

  constructor(model: Model<unknown>, values: SharedArrayBuffer, options: ProgramOptions) {
    this.model = model;
    const layout = layoutOf(model, options.view);
    this.layout = layout;
    const components = layout.components.length;
    if (components > shapeMask)
      throw new ModelError(`its state has more than ${shapeMask} entries, which is the limit`);
    this.#ids = new Int32Array(components);

    // The kinds of values: one for each variable, one for instances of actions, one for packings.
    this.#packingKind = layout.variables.length + 1;
    const reordered = (pairs: readonly FieldPair[]): void => this.auditor.noteReordered(pairs);
    const listener = { added: this.#onValueAdded.bind(this), reordered };
    const store = new ValueStore(values, this.#packingKind + 1, options.isShared === true, listener);
    this.store = store;
    const recorder = new Recorder(layout, store, reordered);
    this.recorder = recorder;
    // The recorder would notice this by itself, but not if the model catches the error.
    recorder.isClonable = model.actions.some(({ effect }) => String(effect).includes("structuredClone"));

    this.fingerprints = new Fingerprints(layout, options.permutations);
    const first = options.unpacked === true ? widestPacking(layout) : new Packing(layout, this.#firstBits());
    const effects = new Effects(this.fingerprints, first);
    this.transitions = new Transitions(model, layout, store, recorder, effects, first);

    const stateChecks = statePredicates(model);
    if (options.observe !== undefined) stateChecks.push(observerPredicate(options.observe));
    const { knowledge, firstStepFlag, firstOrderFlag } = makeKnowledge(
      model,
      stateChecks.length,
      components,
      options.knowledge,
    );
    this.knowledge = knowledge;
    this.auditor = new Auditor(this, options.audit, options.permutations.length > 0, firstOrderFlag);
    this.stepProperties = new StepProperties(
      model,
      recorder,
      this.transitions,
      knowledge,
      first,
      stateChecks.length,
      firstStepFlag,
    );
    const predicates = [...stateChecks, ...stutteringPredicates(model, this.stepProperties.parts, recorder)];
    const audit = this.auditor.condition.bind(this.auditor);
    this.predicates = new Predicates(
      predicates,
      model.constraint,
      recorder,
      effects,
      knowledge,
      first,
      audit,
    );
    this.#adoptFirstPacking(first, options.unpacked === true);
  }

  /** Announces the first packing, unless another worker or a checkpoint has announced one. */
  #adoptFirstPacking(first: Packing, isUnpacked: boolean): void {
    if (isUnpacked) this.packings.push(first);
    this.store.catchUp();
    if (!isUnpacked && this.#announced.length === 0) this.#publishPacking([...first.bits]);
    this.#adoptPackings();
  }

  /** Stores the widths of a packing. The store then calls `#onValueAdded`, here and in the other workers. */
  #publishPacking(bits: readonly number[]): void {
    this.store.id(this.#packingKind, bits);
  }

  get packing(): Packing {
    return this.packings.at(-1)!;
  }

  /** The number of ints in a row: its packed ids and its fingerprints. */
  get stride(): number {
    return this.packing.words + this.fingerprints.width;
  }

  /**
   * The stride of each packing that any worker has made. It adopts none of them, so it is safe in the middle
   * of a chunk.
   */
  allStrides(): readonly number[] {
    this.store.catchUp();
    return [...this.packings, ...this.#announced].map(({ words }) => words + this.fingerprints.width);
  }

  /** The largest number of ints that a row can have. */
  get strideMax(): number {
    return this.layout.components.length + this.fingerprints.width;
  }

  /** The memory for everything that this worker has learnt, in bytes. */
  get bytes(): number {
    return (
      this.store.bytes +
      this.fingerprints.hashes.byteLength +
      this.transitions.bytes +
      this.predicates.bytes +
      this.stepProperties.bytes
    );
  }

  /**
   * What all workers have met: for each instance the place of its action in the model, and the number of
   * pairs of values that could have the same hash.
   */
  census(): { readonly actionsOfInstances: readonly number[]; readonly valuePairs: number } {
    const counts = [...this.store.counts];
    const actionsOfInstances = this.transitions.instances.map(({ actionIndex }) => actionIndex);
    // Catching up would index all values and compute their fingerprints, which takes much longer.
    this.store.peek((kind, ints, place) => {
      counts[kind]!++;
      const isInstance = kind === this.layout.variables.length;
      if (isInstance) actionsOfInstances.push(firstInteger(ints, place));
    });
    return {
      actionsOfInstances,
      valuePairs: counts.reduce((sum, count) => sum + (count * (count - 1)) / 2, 0),
    };
  }

  /** Adopts what other workers have learnt. Call it before reading their rows. */
  catchUp(): void {
    this.store.catchUp();
    this.#adoptPackings();
    this.predicates.catchUp(this.packing);
    this.stepProperties.catchUp(this.packing);
  }

  /** Makes a new packing for all workers, in which all values have room. */
  repack(): void {
    const counts = this.layout.variables.map(({ index }) => this.store.count(index));
    const before = this.packing;
    this.#publishPacking(widened(before.bits, counts));
    this.catchUp();
    if (this.packing === before) {
      throw new ModelError(`one variable has more than ${2 ** fieldBitsMax} values, which is the limit`);
    }
  }

  /**
   * The row of an initial state, with its fingerprints. Throws ModelError if the state contains something
   * that is not a value.
   */
  rowOf(state: unknown): Row {
    const ids = attempt("an initial state", undefined, () => this.recorder.idsOf(state));
    this.auditor.noteReordered(swappedEntries(this.layout.shape, state as Value));
    this.#ids.set(ids);
    while (ids.some((id, component) => !this.packing.fits(component, id))) this.repack();
    const row = new Int32Array(this.stride);
    this.packing.pack(this.#ids, row, 0);
    this.fingerprints.write(this.#ids, row, this.packing.words);
    return row;
  }

  /** The ids of a row's components. They are valid until the next call. */
  idsOf(row: Row, at: number): Ids {
    this.packing.unpack(row, at, this.#ids);
    return this.#ids;
  }

  /** The state with these ids, as plain objects. */
  stateOf(ids: Ids): unknown {
    const { components } = this.layout;
    return stateOf(this.layout, (component) =>
      this.store.value(components[component]!.variable.index, ids[component]!),
    );
  }

  /** Converts rows from an earlier packing to the present one. */
  convert(from: Packing, rows: Row, first: number, count: number, to: Row): void {
    const { width } = this.fingerprints;
    const { packing, stride } = this;
    const oldStride = from.words + width;
    for (let row = 0; row < count; row++) {
      const at = first + row * oldStride;
      from.unpack(rows, at, this.#ids);
      packing.pack(this.#ids, to, row * stride);
      for (let i = 0; i < width; i++) to[row * stride + packing.words + i] = rows[at + from.words + i]!;
    }
  }

  #firstBits(): number[] {
    return firstPacking(this.layout.variables.map(() => 1));
  }

  #onValueAdded(kind: number, id: number, hash: Hash): void {
    const value = (): Value => this.store.value(kind, id);
    if (kind < this.layout.variables.length) this.fingerprints.add(kind, id, hash, value);
    else if (kind < this.#packingKind) this.transitions.addInstance(value());
    // Not used immediately, because this can happen in the middle of a chunk.
    else this.#announce(value() as readonly number[]);
  }

  #announce(announced: readonly number[]): void {
    // Two workers can widen different fields at the same time. No field may get narrower.
    const before = (this.#announced.at(-1) ?? this.packings.at(-1))?.bits ?? [];
    const bits = announced.map((width, variable) => Math.max(width, before[variable] ?? 0));
    this.#announced.push(new Packing(this.layout, bits));
  }

  /** Starts to use the packings that were announced. New rows have the last one. */
  #adoptPackings(): void {
    if (this.#announced.length === 0) return;
    this.packings.push(...this.#announced);
    this.#announced = [];
    this.transitions.repack(this.packing);
  }
}

/** Its flags are in this order: invariants, witnesses, step properties, and the auditor's field orders. */
function makeKnowledge(
  model: Model<unknown>,
  statePredicateCount: number,
  components: number,
  buffer: SharedArrayBuffer | undefined,
): { knowledge: Knowledge; firstStepFlag: number; firstOrderFlag: number } {
  const { invariants = [], witnesses = [], stepProperties = [] } = model;
  const firstStepFlag = invariants.length + witnesses.length;
  const firstOrderFlag = firstStepFlag + stepFlags * stepProperties.length;
  const stepPredicateCount = stepProperties.reduce((sum, { parameters }) => sum + parameters.length, 0);
  // The constraint needs one more predicate.
  const predicateCount = statePredicateCount + stepPredicateCount + 1;
  const knowledge = new Knowledge(predicateCount, components, firstOrderFlag + orderFlags, buffer);
  return { knowledge, firstStepFlag, firstOrderFlag };
}
