import {
  forAll,
  truthOf,
  vacuous,
  type PropertyResult,
  type Model,
  type Now,
} from "../../../model/specification/index.ts";
import type { Condition } from "../audit/questions.ts";
import type { Ids, Packing } from "../states/packing.ts";
import { attempt } from "../steps/attempt.ts";
import { field } from "../steps/effect-record.ts";
import type { Effects } from "../steps/effects.ts";
import { Firsts, type Urgency } from "../steps/firsts.ts";
import type { Recorder } from "../steps/read-recorder.ts";
import { missing, Trie } from "../steps/trie.ts";
import { EffectLists } from "./effect-lists.ts";
import { Projections } from "./checked-projections.ts";
import { outcome, Outcomes } from "./outcomes.ts";
import type { Knowledge } from "./property-knowledge.ts";

/** A condition on a state: a property with one of its parameter lists. */
export interface Predicate {
  readonly name: string;
  /**
   * Two kinds are the engine's own: `stuttering` evaluates a step property as if the state followed itself,
   * and `observer` calls the option `observe`.
   */
  readonly kind: "invariant" | "witness" | "stuttering" | "observer" | "constraint";
  readonly evaluate: (now: Now<unknown>) => PropertyResult;
  /** The function that the model's author wrote. */
  readonly author: unknown;
  /**
   * The flag to set when the condition is true: for an invariant "exercised", for a witness "seen"; or
   * `noFlag`.
   */
  readonly trueFlag: number;
  /** The flag to set when the condition is false; or `noFlag`. */
  readonly falseFlag: number;
  /**
   * The property for all its parameter lists, as it is audited; undefined for the engine's own predicates.
   */
  readonly condition?: Condition;
}

const noFlag = -1;

/** Audits a condition that has just been evaluated in a state. */
export type AuditCondition = (
  condition: Condition,
  ids: Ids,
  urgency: Urgency,
  reads: readonly number[],
) => void;

/**
 * Checks states, and calls the model's functions as rarely as it can. A predicate's result depends only on
 * what it reads, which allows three shortcuts. Take an invariant that has only ever read `role[s1]`:
 *
 * 1. It is evaluated once for each value of `role[s1]`, and the result is remembered (`#outcomes`).
 * 2. After a step that writes only `log[s1]`, it is skipped: the state before gave the same result
 *    (`checkAfter`).
 * 3. If no predicate reads `log[s1]`, states that differ only there are checked once (`projections`).
 *
 * Shortcuts 2 and 3 rely on all reads so far, so `catchUp` resets them when there are new ones.
 *
 * - A *component* is a variable, or an entry of a table. A state is given as `ids`: the number of each
 *   component's value.
 * - An *effect* is what a step writes. It is given as `record`, its position in `Effects.records`.
 * - `Knowledge` is shared by all workers. It has the components that each predicate has read, and the
 *   *flags*, which say that a property had a certain result in some state.
 * - An *audit* runs the model's function without shortcuts, and compares the results.
 * - `p` is an index into `all`.
 */
export class Predicates {
  readonly all: readonly Predicate[];
  readonly hasConstraint: boolean;
  /** Which states need not be checked. */
  readonly projections: Projections = new Projections();
  /** For each effect: the predicates whose result it can change. */
  readonly effectLists: EffectLists<number>;
  readonly #effects: Effects;
  /** The number of predicates without the constraint, which is the last one. */
  readonly #propertyCount: number;
  readonly #recorder: Recorder;
  readonly #trie: Trie = new Trie();
  /** For each predicate: its remembered results. */
  readonly #outcomes: readonly Outcomes[];
  /** For each condition: what decides whether a call deserves an audit. */
  readonly #firsts: ReadonlyMap<Condition, Firsts>;
  readonly #audit: AuditCondition;
  readonly #knowledge: Knowledge;
  readonly #components: number;
  #packing: Packing;
  /** The version of `#knowledge` at the last `catchUp`. */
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
    audit: AuditCondition,
  ) {
    this.#audit = audit;
    this.#recorder = recorder;
    this.#effects = effects;
    this.#knowledge = knowledge;
    this.#packing = packing;
    this.#components = packing.word.length;
    this.#propertyCount = properties.length;
    this.hasConstraint = constraint !== undefined;
    const constraints =
      constraint === undefined ? [] : predicatesOfTest("constraint", "the constraint", constraint, noFlag);
    this.all = [...properties, ...constraints];
    this.#firsts = new Map(
      this.all.flatMap(({ condition }) =>
        condition === undefined ? [] : [[condition, new Firsts(this.#components, condition.author)]],
      ),
    );
    this.#outcomes = this.all.map(() => new Outcomes(this.#trie));
    this.effectLists = new EffectLists(effects, field.predicates, (list) => list);
    this.catchUp();
  }

  get bytes(): number {
    return this.#trie.bytes + this.projections.bytes;
  }

  /** True if a state satisfies the model's constraint. */
  constraint(ids: Ids): boolean {
    return !this.hasConstraint || this.#outcome(this.#propertyCount, ids) !== outcome.false;
  }

  /**
   * What the search has claimed about a state that it expands, whether it checked the state or skipped it: no
   * invariant is false, the constraint is true, and the flags know of every invariant that it exercises and
   * every witness that it shows.
   */
  claims(ids: Ids): (readonly [Condition, PropertyResult])[] {
    const claims: [Condition, PropertyResult][] = [];
    for (const condition of this.#firsts.keys()) {
      const claim = this.#claimAbout(condition, ids);
      if (claim !== undefined) claims.push([condition, claim]);
    }
    return claims;
  }

  /** Undefined for a witness that was seen, because the search no longer evaluates it. */
  #claimAbout(condition: Condition, ids: Ids): PropertyResult | undefined {
    const parts = [...this.all.keys()].filter((p) => this.all[p]!.condition === condition);
    const { kind, trueFlag } = this.all[parts[0]!]!;
    // The search expands only states that satisfy the constraint.
    if (kind === "constraint") return true;
    const wasEverTrue = this.#knowledge.flag(trueFlag);
    if (kind === "witness") return wasEverTrue ? undefined : false;
    // The search claims that the invariant is not false. If it was never true either, it must be vacuous.
    if (!wasEverTrue) return vacuous;
    return forAll(parts, (p) => (this.#outcome(p, ids) === outcome.vacuous ? vacuous : true));
  }

  /**
   * The first invariant that a state violates; undefined if there is none. Also looks for witnesses.
   * Invariants after the first violated one are not evaluated, as in TLC: what they read may make no sense.
   */
  check(ids: Ids): Predicate | undefined {
    let broken: Predicate | undefined;
    for (let p = 0; p < this.#propertyCount; p++) broken = this.#checkOne(p, ids, broken);
    return broken;
  }

  /** Like `check`, for the state after an effect. The state before must have been checked. */
  checkAfter(record: number, ids: Ids): Predicate | undefined {
    const list = this.effectLists.get(record) ?? this.effectLists.set(record, this.#affected(record));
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

  /**
   * Adopts what other workers have learnt, and a new packing. Call it before checking other workers' states.
   */
  catchUp(packing: Packing = this.#packing): void {
    const { version } = this.#knowledge;
    if (version === this.#version && packing === this.#packing) return;
    this.#version = version;
    this.#packing = packing;
    this.effectLists.forget();
    this.#affectedBy = [];
    this.projections.reset(version, packing, this.#relevantComponents());
  }

  /** What the predicates that are still evaluated have read, in ascending order. */
  #relevantComponents(): number[] {
    const read = new Set<number>();
    for (let p = 0; p < this.#propertyCount; p++) {
      if (this.#isSeenWitness(p)) continue;
      for (let c = 0; c < this.#components; c++) if (this.#knowledge.reads(p, c)) read.add(c);
    }
    return [...read].toSorted((a, b) => a - b);
  }

  /** The components that the predicates of a property have read in any worker. */
  readBy(name: string): readonly number[] {
    const parts = [...this.all.keys()].filter((p) => this.all[p]!.name === name);
    return [...Array(this.#components).keys()].filter((c) => parts.some((p) => this.#knowledge.reads(p, c)));
  }

  /** True for a witness that was seen: there is no need to look for it again. */
  #isSeenWitness(p: number): boolean {
    const { kind, trueFlag } = this.all[p]!;
    return kind === "witness" && this.#knowledge.flag(trueFlag);
  }

  /** Takes and returns the first invariant that this state has violated so far. */
  #checkOne(p: number, ids: Ids, broken: Predicate | undefined): Predicate | undefined {
    const predicate = this.all[p]!;
    const isSkipped = predicate.kind === "witness" ? this.#isSeenWitness(p) : broken !== undefined;
    if (isSkipped) return broken;
    const found = this.#outcome(p, ids);
    return predicate.kind === "invariant" && found === outcome.false ? predicate : broken;
  }

  /** Looks up or evaluates a predicate, sets its flags, and returns one of `outcome`. */
  #outcome(p: number, ids: Ids): number {
    let leaf = this.#outcomes[p]!.find(ids);
    if (leaf === missing) leaf = this.#learn(p, ids);
    const { trueFlag, falseFlag } = this.all[p]!;
    if (leaf === outcome.true && trueFlag !== noFlag) this.#knowledge.setFlag(trueFlag);
    if (leaf === outcome.false && falseFlag !== noFlag) this.#knowledge.setFlag(falseFlag);
    return leaf;
  }

  /** Calls the model's function, remembers its result and its reads, and offers the call for an audit. */
  #learn(p: number, ids: Ids): number {
    const { name, kind, evaluate, author, condition } = this.all[p]!;
    const recorder = this.#recorder;
    const seesGhosts = kind !== "constraint";
    const leaf = attempt(name, author, () => this.#outcomes[p]!.learn(recorder, ids, seesGhosts, evaluate));
    for (const component of recorder.reads) this.#knowledge.noteRead(p, component);
    if (condition !== undefined) {
      // The values of `outcome` are negative, but `Firsts` counts results from 0 to 3.
      const urgency = this.#firsts.get(condition)!.note(recorder, -leaf);
      this.#audit(condition, ids, urgency, recorder.reads);
    }
    return leaf;
  }

  /** The predicates that have ever read something that an effect changes. */
  #affected(record: number): readonly number[] {
    // The list must take into account everything that is known by now.
    this.catchUp();
    const set = this.#effects.changedSet(this.#effects.records[record + field.effect]!);
    const known = this.#affectedBy[set];
    if (known !== undefined) return known;
    const changed = this.#effects.changedSets[set]!;
    const affected: number[] = [];
    for (let p = 0; p < this.#propertyCount; p++) {
      if (changed.some((component) => this.#knowledge.reads(p, component))) affected.push(p);
    }
    this.#affectedBy[set] = affected;
    return affected;
  }
}

/**
 * The model's invariants and witnesses as predicates. Each property has one flag; flags are numbered from 0.
 */
export function statePredicates({ invariants = [], witnesses = [] }: Model<unknown>): Predicate[] {
  return [
    ...invariants.flatMap(({ name, parameters, holds }, flag) =>
      predicatesOfCondition("invariant", { name, author: holds, parameters, test: holds }, flag),
    ),
    ...witnesses.flatMap(({ name, seen }, index) =>
      predicatesOfTest("witness", name, seen, invariants.length + index),
    ),
  ];
}

/** A predicate that shows each state to a function, unless the function has seen the parts that it reads. */
export function observerPredicate(observe: (now: Now<unknown>) => void): Predicate {
  const evaluate = (now: Now<unknown>): PropertyResult => {
    observe(now);
    return vacuous;
  };
  return {
    name: "the observer",
    kind: "observer",
    evaluate,
    author: observe,
    trueFlag: noFlag,
    falseFlag: noFlag,
  };
}

function predicatesOfTest(
  kind: Predicate["kind"],
  name: string,
  author: (now: Now<unknown>) => boolean,
  trueFlag: number,
): Predicate[] {
  return predicatesOfCondition(
    kind,
    { name, author, parameters: [[]], test: (now) => truthOf(author(now)) },
    trueFlag,
  );
}

function predicatesOfCondition(kind: Predicate["kind"], condition: Condition, trueFlag: number): Predicate[] {
  const { name, author, parameters, test } = condition;
  return parameters.map((list) => ({
    name,
    kind,
    evaluate: (now) => test(now, ...list),
    author,
    trueFlag,
    falseFlag: noFlag,
    condition,
  }));
}
