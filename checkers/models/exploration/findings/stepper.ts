import type { Model, Random } from "../../../../model/index.ts";
import type { ViolatingStep } from "../search/expansion.ts";
import { Program } from "../search/program.ts";
import { drawStep } from "../search/swarm.ts";
import type { Row } from "../states/layout.ts";
import { makeValueLog } from "../states/value-log.ts";
import { oneRow, StepFinder } from "../steps/step-finder.ts";

/** A property that is violated: an invariant, a step property, or the absence of deadlocks. */
export type ViolatedProperty = Pick<ViolatingStep, "kind" | "property">;

/** An enabled step. It is valid until steps are looked for again. */
export interface EnabledStep {
  /** The number of the action with its parameters. */
  readonly instance: number;
  /** Where `Effects` has stored what the step writes. */
  readonly record: number;
}

/**
 * Takes single steps, without symmetry or a view, for searches that improve a counterexample. It audits
 * nothing, because the counterexample is replayed in the end. A *move* is a step that is enabled in a row.
 */
export class Stepper {
  readonly program: Program;
  readonly #finder: StepFinder;

  constructor(model: Model<unknown>) {
    this.program = new Program(model, makeValueLog(), {
      view: false,
      permutations: [],
      unpacked: true,
      audit: "none",
    });
    this.#finder = new StepFinder(this.program.transitions);
  }

  moves(row: Row): readonly EnabledStep[] {
    const { effects, count } = this.#finder.find(oneRow(row));
    return Array.from(effects.subarray(0, count), (record) => this.#stepOf(record));
  }

  #stepOf(record: number): EnabledStep {
    return { record, instance: this.program.transitions.effects.instanceOf(record) };
  }

  /** The packed state to which a step leads. */
  after(row: Row, { record }: EnabledStep): Row {
    const after = row.slice();
    this.program.transitions.effects.replay(record, after);
    return after;
  }

  /** A random step (see `drawStep`). */
  draw(row: Row, weights: readonly number[], random: Random): EnabledStep | undefined {
    const { transitions } = this.program;
    const record = drawStep(transitions, row, weights, random);
    return record === undefined ? undefined : this.#stepOf(record);
  }

  /** The step of one instance; undefined if it is not enabled. */
  move(row: Row, instance: number): EnabledStep | undefined {
    const { transitions } = this.program;
    const { actionIndex } = transitions.instances[instance]!;
    // An action's parameter lists may depend on the state.
    const possibleInstances = transitions.candidatesIn(row)[actionIndex]!;
    if (!possibleInstances.includes(instance)) return undefined;

    const record = transitions.effectOf(instance);
    return record === undefined ? undefined : { instance, record };
  }

  /** True if a step, or the state after it, breaks this property. */
  breaks({ kind, property }: ViolatedProperty, row: Row, { record }: EnabledStep, after: Row): boolean {
    const { predicates, stepProperties } = this.program;
    if (kind === "step") return stepProperties.breaks(property, record, row);
    return predicates.breaks(property, this.program.idsOf(after));
  }

  /**
   * The first property that a step, or the state after it, breaks. The state before must have been checked.
   */
  findViolation(row: Row, { record }: EnabledStep, after: Row): ViolatedProperty | undefined {
    const { program } = this;
    program.catchUp();
    const step = program.stepProperties.check(record, row);
    if (step !== undefined) return { kind: "step", property: step };
    const invariant = program.predicates.checkAfter(record, program.idsOf(after));
    return invariant && { kind: "invariant", property: invariant.name };
  }

  isWithinBounds(row: Row): boolean {
    return this.program.predicates.constraint(this.program.idsOf(row));
  }

  /** As much of a state's fingerprint as a number can hold exactly: 32 bits of one half, 21 of the other. */
  key(row: Row): number {
    const fingerprintStart = this.program.packing.wordCount;
    const lo = row[fingerprintStart]! >>> 0;
    const topOfHi = row[fingerprintStart + 1]! >>> 11;
    return lo * 2 ** 21 + topOfHi;
  }
}
