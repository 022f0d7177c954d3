import {
  ModelError,
  type Hash,
  type Model,
  type Now,
  type Value,
} from "../../../../model/specification/index.ts";
import { Effects } from "../steps/effects.ts";
import { Auditor, type AuditScope } from "./auditor.ts";
import { orderFlags } from "./field-order-check.ts";
import type { FieldPair } from "../states/field-orders.ts";
import { Fingerprints, type Permutation } from "../states/fingerprints.ts";
import { propertyFlagCount } from "../properties/property-flags.ts";
import { Knowledge } from "../properties/property-knowledge.ts";
import {
  type Ids,
  type Layout,
  Packing,
  type Row,
  fieldBitsMax,
  firstPacking,
  layoutOf,
  stateOf,
  swappedEntries,
  widenFields,
  widestPacking,
} from "../states/layout.ts";
import { componentsMax } from "../steps/effect-record.ts";
import type { Rows } from "../steps/step-finder.ts";
import { observerPredicate, Predicates, statePredicates } from "../properties/predicates.ts";
import { attempt } from "../steps/attempt.ts";
import { Recorder } from "../steps/read-recorder.ts";
import { stepPredicatesOf, stutteringPredicates } from "../properties/step-predicates.ts";
import { StepProperties } from "../properties/step-properties.ts";
import { Transitions } from "../steps/transitions.ts";
import { ValueStore, firstInteger } from "../states/value-store.ts";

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
 * so these go through the store as values, too. A new packing takes three steps:
 *
 * 1. One worker *publishes* its widths in the store (`#publishPacking`).
 * 2. Each worker *queues* the packing when it reads the widths there, possibly in the middle of a chunk of
 *    rows (`#queuePacking`).
 * 3. Each worker *adopts* the queued packings when it is not expanding rows (`#adoptPackings`).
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
  /** The store numbers values separately for each *kind*: each variable, then instances, then packings. */
  readonly #instanceKind: number;
  readonly #packingKind: number;
  /** Packings that are queued, but not adopted yet. */
  #pendingPackings: Packing[] = [];
  readonly #ids: Ids;

  constructor(model: Model<unknown>, values: SharedArrayBuffer, options: ProgramOptions) {
    // 1. The layout: which components a state has.
    this.model = model;
    const layout = layoutOf(model, options.view);
    this.layout = layout;
    const components = layout.components.length;
    if (components > componentsMax) {
      throw new ModelError(`its state has more than ${componentsMax} entries, which is the limit`);
    }
    this.#ids = new Int32Array(components);

    // 2. The store of values, and the recorder, which notes what the model's functions read and write.
    this.#instanceKind = layout.variables.length;
    this.#packingKind = this.#instanceKind + 1;
    // These callbacks use parts that are created below. They first run in `#adoptFirstPacking`, which must
    // therefore come last.
    const onReordered = (pairs: readonly FieldPair[]): void => this.auditor.noteReordered(pairs);
    const listener = { onAdded: this.#onValueAdded.bind(this), onReordered };
    const kindCount = this.#packingKind + 1;
    const store = new ValueStore(values, kindCount, options.isShared === true, listener);
    this.store = store;
    const recorder = new Recorder(layout, store, onReordered);
    this.recorder = recorder;
    // `structuredClone` throws for the recorder's proxies. The recorder cannot see that if the model catches
    // the error, so we warn it in advance.
    recorder.isClonable = model.actions.some(({ effect }) => String(effect).includes("structuredClone"));

    // 3. The format of rows, and the cached effects of actions.
    this.fingerprints = new Fingerprints(layout, options.permutations);
    const isUnpacked = options.unpacked === true;
    const packing = isUnpacked ? widestPacking(layout) : narrowestPacking(layout);
    const effects = new Effects(this.fingerprints, packing);
    const transitions = new Transitions(model, { layout, store, recorder, effects, packing });
    this.transitions = transitions;

    // 4. The predicates. `Knowledge` numbers them in this order: states, step properties, the constraint.
    const stateChecks = statePredicates(model);
    if (options.observe !== undefined) stateChecks.push(observerPredicate(options.observe));
    const stepChecks = stepPredicatesOf(model, stateChecks.length);
    const predicates = [...stateChecks, ...stutteringPredicates(model, stepChecks, recorder)];
    // The auditor's flags follow those of the properties.
    const firstOrderFlag = propertyFlagCount(model);
    const flagCount = firstOrderFlag + orderFlags;
    // The constraint needs one more predicate.
    const knowledge = new Knowledge(predicates.length + 1, components, flagCount, options.knowledge);
    this.knowledge = knowledge;

    // 5. The auditor, and the checkers of properties, which offer their calls to it.
    const hasSymmetry = options.permutations.length > 0;
    this.auditor = new Auditor(this, { scope: options.audit, hasSymmetry, firstFlag: firstOrderFlag });
    const audit = this.auditor.auditCondition.bind(this.auditor);
    const context = { recorder, transitions, effects, knowledge, packing, audit };
    this.stepProperties = new StepProperties(stepChecks, context);
    this.predicates = new Predicates(predicates, model.constraint, context);

    this.#adoptFirstPacking(packing, isUnpacked);
  }

  /** Publishes the first packing, unless another worker or a checkpoint has published one. */
  #adoptFirstPacking(first: Packing, isUnpacked: boolean): void {
    // The widest packing is used directly, and is never published.
    if (isUnpacked) this.packings.push(first);
    this.store.catchUp();
    if (!isUnpacked && this.#pendingPackings.length === 0) this.#publishPacking([...first.bits]);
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
    return this.packing.wordCount + this.fingerprints.width;
  }

  /**
   * The stride of each packing that any worker has made. It adopts none of them, so it is safe in the middle
   * of a chunk.
   */
  allStrides(): readonly number[] {
    this.store.catchUp();
    return [...this.packings, ...this.#pendingPackings].map(
      ({ wordCount }) => wordCount + this.fingerprints.width,
    );
  }

  /** The largest number of ints that a row can have. */
  get strideMax(): number {
    return this.layout.components.length + this.fingerprints.width;
  }

  /** The memory for everything that this worker has learnt, in bytes. */
  get bytes(): number {
    return (
      this.store.bytes +
      this.fingerprints.bytes +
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
    this.store.peek((kind, ints, bodyStart) => {
      counts[kind]!++;
      // An instance is stored as [index of its action, ...parameters].
      if (kind === this.#instanceKind) actionsOfInstances.push(firstInteger(ints, bodyStart));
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
    this.#publishPacking(widenFields(before.bits, counts));
    this.catchUp();
    // If no field could get wider, the store knew these widths already, and no packing was queued.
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
    this.packing.pack(this.#ids, row);
    this.fingerprints.write(this.#ids, row, this.packing.wordCount);
    return row;
  }

  /** The ids of a row's components. They are valid until the next call. */
  idsOf(rows: Row, rowStart: number = 0): Ids {
    this.packing.unpack(rows, rowStart, this.#ids);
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
  convert({ rows, firstOffset, count }: Omit<Rows, "stride">, oldPacking: Packing, target: Row): void {
    const { width } = this.fingerprints;
    const { packing, stride } = this;
    const oldStride = oldPacking.wordCount + width;

    for (let row = 0; row < count; row++) {
      const oldStart = firstOffset + row * oldStride;
      const newStart = row * stride;
      oldPacking.unpack(rows, oldStart, this.#ids);
      packing.pack(this.#ids, target, newStart);

      // Fingerprints do not depend on the packing.
      const oldPrints = oldStart + oldPacking.wordCount;
      const newPrints = newStart + packing.wordCount;
      for (let i = 0; i < width; i++) target[newPrints + i] = rows[oldPrints + i]!;
    }
  }

  /** The store calls this for each new value, whether this worker or another one has added it. */
  #onValueAdded(kind: number, id: number, hash: Hash): void {
    const value = (): Value => this.store.value(kind, id);
    if (kind === this.#packingKind) this.#queuePacking(value() as readonly number[]);
    else if (kind === this.#instanceKind) this.transitions.addInstance(value());
    else this.fingerprints.add(kind, id, hash, value);
  }

  #queuePacking(publishedBits: readonly number[]): void {
    // Two workers can widen different fields at the same time. No field may get narrower.
    const before = (this.#pendingPackings.at(-1) ?? this.packings.at(-1))?.bits ?? [];
    const bits = publishedBits.map((width, variable) => Math.max(width, before[variable] ?? 0));
    this.#pendingPackings.push(new Packing(this.layout, bits));
  }

  /** Starts to use the queued packings. New rows have the last one. */
  #adoptPackings(): void {
    if (this.#pendingPackings.length === 0) return;
    this.packings.push(...this.#pendingPackings);
    this.#pendingPackings = [];
    this.transitions.repack(this.packing);
  }
}

/** The packing for variables that have one value each. `repack` widens it as values are found. */
function narrowestPacking(layout: Layout): Packing {
  const valueCounts = layout.variables.map(() => 1);
  return new Packing(layout, firstPacking(valueCounts));
}
