import type { Model, Random } from "../../../model/index.ts";
import type { ViolatingStep } from "../search/expansion.ts";
import { Program } from "../search/program.ts";
import { drawStep } from "../search/swarm.ts";
import type { Row } from "../states/packing.ts";
import { makeValueLog } from "../states/value-log.ts";
import { field } from "../steps/effect-record.ts";
import { oneRow, StepFinder } from "../steps/step-finder.ts";

/** What is violated. */
export type Goal = Pick<ViolatingStep, "kind" | "property">;

/** An enabled step. It is valid until steps are looked for again. */
export interface EnabledStep {
  readonly instance: number;
  readonly record: number;
}

/**
 * Takes single steps, without symmetry or a view, for searches that improve a counterexample. It audits
 * nothing, because the counterexample is replayed in the end.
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
    const { records } = this.program.transitions.effects;
    return Array.from(effects.subarray(0, count), (record) => ({
      record,
      instance: records[record + field.instance]!,
    }));
  }

  after(row: Row, { record }: EnabledStep): Row {
    const after = row.slice();
    this.program.transitions.effects.replay(record, after, 0);
    return after;
  }

  /** A random step (see `drawStep`). */
  draw(row: Row, weights: readonly number[], random: Random): EnabledStep | undefined {
    const { transitions } = this.program;
    const record = drawStep(transitions, row, weights, random);
    return record === undefined
      ? undefined
      : { record, instance: transitions.effects.records[record + field.instance]! };
  }

  /** The step of one instance; undefined if it is not enabled. */
  move(row: Row, instance: number): EnabledStep | undefined {
    const { transitions } = this.program;
    const { actionIndex } = transitions.instances[instance]!;
    const record = transitions.candidatesIn(row)[actionIndex]!.includes(instance)
      ? transitions.effectOf(instance)
      : undefined;
    return record === undefined ? undefined : { instance, record };
  }

  /** True if a step, or the state after it, breaks this property. */
  breaks({ kind, property }: Goal, row: Row, { record }: EnabledStep, after: Row): boolean {
    const { predicates, stepProperties } = this.program;
    if (kind === "step") return stepProperties.breaks(property, record, row, 0);
    return predicates.breaks(property, this.program.idsOf(after, 0));
  }

  /**
   * The first property that a step, or the state after it, breaks. The state before must have been checked.
   */
  broken(row: Row, { record }: EnabledStep, after: Row): Goal | undefined {
    const { program } = this;
    program.catchUp();
    const step = program.stepProperties.check(record, row, 0);
    if (step !== undefined) return { kind: "step", property: step };
    const invariant = program.predicates.checkAfter(record, program.idsOf(after, 0));
    return invariant && { kind: "invariant", property: invariant.name };
  }

  isWithinBounds(row: Row): boolean {
    return this.program.predicates.constraint(this.program.idsOf(row, 0));
  }

  /** 53 bits of a state's fingerprint. */
  key(row: Row): number {
    const at = this.program.packing.words;
    return (row[at]! >>> 0) * 2 ** 21 + (row[at + 1]! >>> 11);
  }
}
