import {
  forAll,
  truthOf,
  vacuous,
  type PropertyResult,
  type Model,
  type Now,
} from "../../../../model/specification/index.ts";
import type { Condition } from "../audit/questions.ts";
import type { Ids, Packing } from "../states/layout.ts";
import { attempt } from "../steps/attempt.ts";
import type { Effects, WriteSet } from "../steps/effects.ts";
import { Firsts, type Urgency } from "../steps/firsts.ts";
import type { Recorder } from "../steps/read-recorder.ts";
import { missing, Trie } from "../steps/trie.ts";
import { EffectLists } from "./effect-lists.ts";
import { Projections } from "./checked-projections.ts";
import { outcome, Outcomes, resultNumber } from "./outcomes.ts";
import { invariantFlag, witnessFlag } from "./property-flags.ts";
import type { Knowledge } from "./property-knowledge.ts";

/*
 * Checks a model's invariants, and its other predicates on one state, during a search. A state is given as
 * `ids`, and an effect as `record`, its position in `Effects.records`.
 */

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
  /** The flag to set when the condition is true: for an invariant "exercised", for a witness "seen". */
  readonly trueFlag?: number;
  /** The flag to set when the condition is false. */
  readonly falseFlag?: number;
  /**
   * The property for all its parameter lists, as it is audited; undefined for the engine's own predicates.
   */
  readonly condition?: Condition;
}

/** A predicate with its remembered results. */
interface CachedPredicate extends Predicate {
  /** Its number in `Knowledge`. */
  readonly index: number;
  readonly outcomes: Outcomes;
}

/** The parts of a `Program` that predicates use. */
interface PredicateContext {
  readonly recorder: Recorder;
  readonly effects: Effects;
  readonly knowledge: Knowledge;
  readonly packing: Packing;
  readonly audit: AuditCondition;
}

/** Audits a condition that has just been evaluated in a state. */
type AuditCondition = (condition: Condition, ids: Ids, urgency: Urgency, reads: readonly number[]) => void;

/**
 * Checks states, and calls the model's functions as rarely as it can. A predicate's result depends only on
 * what it reads, which allows three shortcuts. Take an invariant that has only ever read `role[s1]`:
 *
 * 1. It is evaluated once for each value of `role[s1]`, and the result is remembered (`outcomes`).
 * 2. After a step that writes only `log[s1]`, it is skipped: the state before gave the same result
 *    (`checkAfter`).
 * 3. If no predicate reads `log[s1]`, states that differ only there are checked once (`projections`).
 *
 * Shortcuts 2 and 3 rely on all reads so far, so `catchUp` resets them when there are new ones.
 */
export class Predicates {
  /** Which states need not be checked. */
  readonly projections: Projections = new Projections();
  /** For each effect: the predicates whose result it can change. */
  readonly effectLists: EffectLists<CachedPredicate>;
  readonly #context: PredicateContext;
  readonly #properties: readonly CachedPredicate[];
  readonly #constraint: CachedPredicate | undefined;
  readonly #trie: Trie = new Trie();
  /** For each condition: what decides whether a call deserves an audit. */
  readonly #firsts: Map<Condition, Firsts> = new Map();
  readonly #affectedPredicates: Map<WriteSet, readonly CachedPredicate[]> = new Map();
  #packing: Packing;
  /** The version of `Knowledge` at the last `catchUp`. */
  #version: number | undefined;

  constructor(
    properties: readonly Predicate[],
    constraint: Model<unknown>["constraint"],
    context: PredicateContext,
  ) {
    this.#context = context;
    this.#packing = context.packing;
    this.#properties = properties.map((predicate, index) => this.#register(predicate, index));
    if (constraint !== undefined) {
      const predicate = plainPredicate("constraint", "the constraint", constraint);
      this.#constraint = this.#register(predicate, properties.length);
    }

    this.effectLists = new EffectLists(context.effects.records, "predicates", (list) => list);
    this.catchUp();
  }

  #register(predicate: Predicate, index: number): CachedPredicate {
    const { condition } = predicate;
    if (condition !== undefined) {
      this.#firsts.set(condition, new Firsts(this.#packing.componentCount, condition.author));
    }
    return { ...predicate, index, outcomes: new Outcomes(this.#trie) };
  }

  get hasConstraint(): boolean {
    return this.#constraint !== undefined;
  }

  get bytes(): number {
    return this.#trie.bytes + this.projections.bytes;
  }

  /** True if a state satisfies the model's constraint. */
  constraint(ids: Ids): boolean {
    return this.#constraint === undefined || this.#outcome(this.#constraint, ids) !== outcome.false;
  }

  /**
   * What the search has claimed about a state that it expands, whether it checked the state or skipped it: no
   * invariant is false, the constraint is true, and the flags know of every invariant that it exercises and
   * every witness that it shows.
   */
  claims(ids: Ids): (readonly [Condition, PropertyResult])[] {
    const claims: [Condition, PropertyResult][] = [];
    // `#firsts` has each condition once, however many parameter lists it has.
    for (const condition of this.#firsts.keys()) {
      const claim = this.#claimAbout(condition, ids);
      if (claim !== undefined) claims.push([condition, claim]);
    }
    return claims;
  }

  /** Undefined for a witness that was seen, because the search no longer evaluates it. */
  #claimAbout(condition: Condition, ids: Ids): PropertyResult | undefined {
    // The search expands only states that satisfy the constraint.
    if (condition === this.#constraint?.condition) return true;

    const predicates = this.#properties.filter((predicate) => predicate.condition === condition);
    const first = predicates[0]!;
    if (first.kind === "witness") return this.#wasEverTrue(first) ? undefined : false;

    // The search would have set the flag if the invariant were true here, and would have stopped if it were
    // false. So without the flag, it claims that the invariant is vacuous.
    if (!this.#wasEverTrue(first)) return vacuous;
    // Even a false outcome becomes `true`, because that is what the search has assumed. If a shortcut has
    // skipped a violation, the audit then sees a difference.
    return forAll(predicates, (predicate) =>
      this.#outcome(predicate, ids) === outcome.vacuous ? vacuous : true,
    );
  }

  /**
   * The first invariant that a state violates; undefined if there is none. Also looks for witnesses.
   * Invariants after the first violated one are not evaluated, as in TLC: what they read may make no sense.
   */
  check(ids: Ids): Predicate | undefined {
    return this.#findViolated(this.#properties, ids);
  }

  /** Like `check`, for the state after an effect. The state before must have been checked. */
  checkAfter(record: number, ids: Ids): Predicate | undefined {
    const affectedPredicates =
      this.effectLists.get(record) ?? this.effectLists.set(record, this.#findAffected(record));
    return this.#findViolated(affectedPredicates, ids);
  }

  /** True if a state violates the invariant with this name. */
  breaks(name: string, ids: Ids): boolean {
    const invariants = this.#properties.filter(
      (predicate) => predicate.kind === "invariant" && predicate.name === name,
    );
    return invariants.some((invariant) => this.#outcome(invariant, ids) === outcome.false);
  }

  /**
   * Adopts what other workers have learnt, and a new packing. Call it before checking other workers' states.
   */
  catchUp(packing: Packing = this.#packing): void {
    const { version } = this.#context.knowledge;
    if (version === this.#version && packing === this.#packing) return;
    this.#version = version;
    this.#packing = packing;

    this.effectLists.forget();
    this.#affectedPredicates.clear();
    const activePredicates = this.#properties.filter((predicate) => !this.#isSeenWitness(predicate));
    this.projections.reset(version, packing, this.#componentsReadBy(activePredicates));
  }

  /** The components that the predicates of a property have read in any worker. */
  readBy(name: string): readonly number[] {
    return this.#componentsReadBy(this.#properties.filter((predicate) => predicate.name === name));
  }

  #componentsReadBy(predicates: readonly CachedPredicate[]): number[] {
    const { knowledge } = this.#context;
    const components = [...Array(this.#packing.componentCount).keys()];
    return components.filter((component) =>
      predicates.some(({ index }) => knowledge.reads(index, component)),
    );
  }

  #findViolated(predicates: readonly CachedPredicate[], ids: Ids): Predicate | undefined {
    let violatedPredicate: Predicate | undefined;
    for (const predicate of predicates) {
      if (this.#isSeenWitness(predicate)) continue;
      // After a violation, only the witnesses are still evaluated (see `check`).
      if (violatedPredicate !== undefined && predicate.kind !== "witness") continue;

      const result = this.#outcome(predicate, ids);
      if (predicate.kind === "invariant" && result === outcome.false) violatedPredicate = predicate;
    }
    return violatedPredicate;
  }

  /** True for a witness that was seen: there is no need to look for it again. */
  #isSeenWitness(predicate: Predicate): boolean {
    return predicate.kind === "witness" && this.#wasEverTrue(predicate);
  }

  #wasEverTrue({ trueFlag }: Predicate): boolean {
    return trueFlag !== undefined && this.#context.knowledge.flag(trueFlag);
  }

  /** Looks up or evaluates a predicate, sets its flags, and returns one of `outcome`. */
  #outcome(predicate: CachedPredicate, ids: Ids): number {
    const { outcomes, trueFlag, falseFlag } = predicate;
    const cachedResult = outcomes.find(ids);
    const result = cachedResult === missing ? this.#evaluate(predicate, ids) : cachedResult;

    const { knowledge } = this.#context;
    if (result === outcome.true && trueFlag !== undefined) knowledge.setFlag(trueFlag);
    if (result === outcome.false && falseFlag !== undefined) knowledge.setFlag(falseFlag);
    return result;
  }

  /** Calls the model's function, remembers its result and its reads, and offers the call for an audit. */
  #evaluate(predicate: CachedPredicate, ids: Ids): number {
    const { name, kind, evaluate, author, condition, index, outcomes } = predicate;
    const { recorder, knowledge, audit } = this.#context;
    // A ghost variable must not influence which states are reached, so the constraint may not read one.
    const seesGhosts = kind !== "constraint";
    const result = attempt(name, author, () => outcomes.learn(recorder, ids, seesGhosts, evaluate));
    for (const component of recorder.reads) knowledge.noteRead(index, component);

    if (condition !== undefined) {
      const urgency = this.#firsts.get(condition)!.note(recorder, resultNumber(result));
      audit(condition, ids, urgency, recorder.reads);
    }
    return result;
  }

  /** The predicates that have ever read something that an effect changes. */
  #findAffected(record: number): readonly CachedPredicate[] {
    const { effects, knowledge } = this.#context;
    // The list must take into account everything that is known by now.
    this.catchUp();

    const writeSet = effects.writeSetOf(record);
    let affectedPredicates = this.#affectedPredicates.get(writeSet);
    if (affectedPredicates === undefined) {
      affectedPredicates = this.#properties.filter(({ index }) =>
        writeSet.components.some((component) => knowledge.reads(index, component)),
      );
      this.#affectedPredicates.set(writeSet, affectedPredicates);
    }
    return affectedPredicates;
  }
}

/** The model's invariants and witnesses as predicates. */
export function statePredicates(model: Model<unknown>): Predicate[] {
  const { invariants = [], witnesses = [] } = model;
  const predicates: Predicate[] = [];
  for (const [position, { name, parameters, holds }] of invariants.entries()) {
    const trueFlag = invariantFlag(position);
    const condition: Condition = { name, author: holds, parameters, test: holds };
    for (const list of parameters) {
      const evaluate: Predicate["evaluate"] = (now) => holds(now, ...list);
      predicates.push({ name, kind: "invariant", evaluate, author: holds, condition, trueFlag });
    }
  }

  for (const [position, { name, seen }] of witnesses.entries()) {
    predicates.push({ ...plainPredicate("witness", name, seen), trueFlag: witnessFlag(model, position) });
  }
  return predicates;
}

/** A predicate that shows each state to a function, unless the function has seen the parts that it reads. */
export function observerPredicate(observe: (now: Now<unknown>) => void): Predicate {
  const evaluate = (now: Now<unknown>): PropertyResult => {
    observe(now);
    return vacuous;
  };
  return { name: "the observer", kind: "observer", evaluate, author: observe };
}

/** The predicate of a function that has no parameters and cannot be vacuous. */
function plainPredicate(
  kind: Predicate["kind"],
  name: string,
  author: (now: Now<unknown>) => boolean,
): Predicate {
  const evaluate: Predicate["evaluate"] = (now) => truthOf(author(now));
  // A function without parameters has one parameter list, which is empty.
  return { name, kind, evaluate, author, condition: { name, author, parameters: [[]], test: evaluate } };
}
