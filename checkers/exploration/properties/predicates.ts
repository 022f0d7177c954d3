import {
  judgementOf,
  truthOf,
  vacuous,
  type Invariant,
  type Judgement,
  type Model,
  type Now,
  type Value,
  type Witness,
} from "../../../model/specification/index.ts";
import type { Effects } from "../steps/effects.ts";
import { field } from "../steps/effect-record.ts";
import type { Knowledge } from "./property-knowledge.ts";
import { Notes } from "./effect-lists.ts";
import type { Ids, Packing } from "../states/packing.ts";
import { Outcomes } from "./outcomes.ts";
import { Projections } from "./judged-projections.ts";
import type { Recorder } from "../steps/read-recorder.ts";
import { attempt } from "../steps/attempt.ts";
import { Trie } from "../steps/trie.ts";

/** The results of a property, as leaves of its trie. */
export const outcome = { true: -1, vacuous: -2, false: -3 } as const;

/** The notes of effects whose steps all leave the constraint, and of those whose steps may leave it. */
const [alwaysLeaves, mayLeave] = [["always"], ["sometimes"]];

/** A condition on a state: a property with one of its parameter lists. */
export interface Predicate {
  readonly name: string;
  readonly kind: "invariant" | "witness" | "stuttering" | "constraint";
  readonly judge: (now: Now<unknown>) => Judgement;
  /** The function that the model's author wrote. */
  readonly author: unknown;
  /** The flag to set when the condition is true: for an invariant "exercised", for a witness "seen". */
  readonly trueFlag: number;
  /** The flag to set when the condition is false; -1 if there is none. */
  readonly falseFlag: number;
}

/**
 * Judges states. The result of a predicate is remembered for the ids of the components that it reads. If a step writes
 * nothing that a predicate has ever read, the predicate is skipped, because its result has not changed. States that
 * agree in everything that predicates read are judged once (see `projections`).
 */
export class Predicates {
  readonly all: readonly Predicate[];
  readonly hasConstraint: boolean;
  /** Which states need not be judged. */
  readonly projections: Projections = new Projections();
  /** For each effect: the predicates whose result it can change. */
  readonly notes: Notes<number>;
  /** For each effect: an empty list if none of its steps can leave the constraint; else `alwaysLeaves` or `mayLeave`. */
  readonly constraintNotes: Notes<string>;
  readonly #effects: Effects;
  /** The number of predicates without the constraint, which is the last one. */
  readonly #checked: number;
  readonly #recorder: Recorder;
  readonly #trie: Trie;
  readonly #outcomes: readonly Outcomes[];
  readonly #knowledge: Knowledge;
  readonly #components: number;
  #packing: Packing;
  #version = -1;
  /** For each set of changed components: the predicates that it affects. */
  #affectedBy: (readonly number[])[] = [];

  constructor(
    properties: readonly Predicate[],
    constraint: Model<unknown>["constraint"],
    recorder: Recorder,
    effects: Effects,
    knowledge: Knowledge,
    packing: Packing,
  ) {
    this.#recorder = recorder;
    this.#effects = effects;
    this.#knowledge = knowledge;
    this.#packing = packing;
    this.#components = packing.word.length;
    this.#checked = properties.length;
    this.hasConstraint = constraint !== undefined;
    this.all =
      constraint === undefined
        ? properties
        : [
            ...properties,
            {
              name: "the constraint",
              kind: "constraint",
              judge: (now) => truthOf(constraint(now)),
              author: constraint,
              trueFlag: -1,
              falseFlag: -1,
            },
          ];
    this.#trie = new Trie(this.#components);
    this.#outcomes = this.all.map(() => new Outcomes(this.#trie));
    this.notes = new Notes(effects, field.predicates, (list) => list);
    this.constraintNotes = new Notes(effects, field.constraint, (list) => list);
    this.catchUp();
  }

  get bytes(): number {
    return this.#trie.bytes + this.projections.bytes;
  }

  /** True if a state satisfies the model's constraint. */
  constraint(ids: Ids): boolean {
    return !this.hasConstraint || this.#outcome(this.#checked, ids) !== outcome.false;
  }

  /** The same for the state after an effect, given by its record. It also fills `constraintNotes`. */
  constraintAfter(at: number, ids: Ids): boolean {
    const isWithin = this.constraint(ids);
    if (this.constraintNotes.get(at) === undefined) {
      const isCertain = this.#determinesConstraint(this.#effects.records[at + field.effect]!, ids);
      this.constraintNotes.set(at, isCertain ? (isWithin ? [] : alwaysLeaves) : mayLeave);
    }
    return isWithin;
  }

  /** True if every step of an effect leaves the constraint, and changes nothing that a property reads. */
  leavesUnnoticed(at: number): boolean {
    return this.constraintNotes.get(at) === alwaysLeaves && this.notes.get(at)?.length === 0;
  }

  /** True if the constraint has the same result after all steps of an effect. `ids` are those after one of them. */
  #determinesConstraint(effect: number, ids: Ids): boolean {
    const [effects, p] = [this.#effects, this.#checked];
    const changed = effects.changedSets[effects.changedSet(effect)]!;
    if (!changed.some((component) => this.#knowledge.reads(p, component))) return true;
    return this.#trie.asksOnly(this.#outcomes[p]!.root, ids, (read) => effects.determines(effect, read));
  }

  /**
   * The first invariant that a state violates; undefined if there is none. Also looks for witnesses. Invariants after
   * the first violated one are not evaluated, as in TLC: what they read may make no sense.
   */
  check(ids: Ids): Predicate | undefined {
    let broken: Predicate | undefined;
    for (let p = 0; p < this.#checked; p++) broken = this.#checkOne(p, ids, broken);
    return broken;
  }

  /** The same for the state after an effect, given by its record. The state before must have been checked. */
  checkAfter(at: number, ids: Ids): Predicate | undefined {
    const list = this.notes.get(at) ?? this.notes.set(at, this.#affected(at));
    let broken: Predicate | undefined;
    for (let i = 0; i < list.length; i++) broken = this.#checkOne(list[i]!, ids, broken);
    return broken;
  }

  /** True if a state violates the invariant with this name. */
  breaks(name: string, ids: Ids): boolean {
    return this.all.some(
      (each, p) => each.kind === "invariant" && each.name === name && this.#outcome(p, ids) === outcome.false,
    );
  }

  /** Adopts what other workers have learnt, and a new packing. Call it before judging other workers' states. */
  catchUp(packing: Packing = this.#packing): void {
    const { version } = this.#knowledge;
    if (version === this.#version && packing === this.#packing) return;
    this.#version = version;
    this.#packing = packing;
    this.notes.forget();
    this.constraintNotes.forget();
    this.#affectedBy = [];
    const read = new Set<number>();
    for (let p = 0; p < this.#checked; p++) {
      if (this.#isSettled(p)) continue;
      for (let c = 0; c < this.#components; c++) if (this.#knowledge.reads(p, c)) read.add(c);
    }
    this.projections.reset(
      version,
      packing,
      [...read].toSorted((a, b) => a - b),
    );
  }

  /** True for a witness that was seen: there is no need to look for it again. */
  #isSettled(p: number): boolean {
    const { kind, trueFlag } = this.all[p]!;
    return kind === "witness" && this.#knowledge.flag(trueFlag);
  }

  #checkOne(p: number, ids: Ids, broken: Predicate | undefined): Predicate | undefined {
    const predicate = this.all[p]!;
    if (predicate.kind === "witness" ? this.#isSettled(p) : broken !== undefined) return broken;
    const found = this.#outcome(p, ids);
    return predicate.kind === "invariant" && found === outcome.false ? predicate : broken;
  }

  #outcome(p: number, ids: Ids): number {
    let leaf = this.#outcomes[p]!.find(ids);
    if (leaf === 0) leaf = this.#learn(p, ids);
    const { trueFlag, falseFlag } = this.all[p]!;
    if (leaf === outcome.true && trueFlag >= 0) this.#knowledge.setFlag(trueFlag);
    if (leaf === outcome.false && falseFlag >= 0) this.#knowledge.setFlag(falseFlag);
    return leaf;
  }

  #learn(p: number, ids: Ids): number {
    const { name, kind, judge, author } = this.all[p]!;
    const recorder = this.#recorder;
    return attempt(name, author, () => {
      const leaf = this.#outcomes[p]!.learn(recorder, ids, kind !== "constraint", () =>
        outcomeOf(judge(recorder.now as Now<unknown>)),
      );
      for (const component of recorder.reads) this.#knowledge.noteRead(p, component);
      return leaf;
    });
  }

  /** The predicates that have ever read something that an effect changes. */
  #affected(at: number): readonly number[] {
    // The list must take into account everything that is known by now.
    this.catchUp();
    const set = this.#effects.changedSet(this.#effects.records[at + field.effect]!);
    const known = this.#affectedBy[set];
    if (known !== undefined) return known;
    const changed = this.#effects.changedSets[set] as readonly number[];
    const affected: number[] = [];
    for (let p = 0; p < this.#checked; p++) {
      if (changed.some((component) => this.#knowledge.reads(p, component))) affected.push(p);
    }
    this.#affectedBy[set] = affected;
    return affected;
  }
}

/** The model's invariants and witnesses as predicates. Each property has one flag; flags are numbered from 0. */
export function statePredicates({ invariants = [], witnesses = [] }: Model<unknown>): Predicate[] {
  return [
    ...invariants.flatMap((invariant, flag) => instancesOf(invariant, flag)),
    ...witnesses.map((witness, index) => ofWitness(witness, invariants.length + index)),
  ];
}

function instancesOf({ name, parameters, holds }: Invariant<unknown>, trueFlag: number): Predicate[] {
  return parameters.map((list: readonly Value[]) => ({
    name,
    kind: "invariant",
    judge: (now) => holds(now, ...list),
    author: holds,
    trueFlag,
    falseFlag: -1,
  }));
}

function ofWitness({ name, seen }: Witness<unknown>, trueFlag: number): Predicate {
  return { name, kind: "witness", judge: (now) => truthOf(seen(now)), author: seen, trueFlag, falseFlag: -1 };
}

export function outcomeOf(judgement: Judgement): number {
  if (judgementOf(judgement) === vacuous) return outcome.vacuous;
  return judgement === true ? outcome.true : outcome.false;
}
