import { Random } from "../../../model/random.ts";
import type { Identity, Model } from "../../../model/specification/index.ts";
import { Constants } from "./constants.ts";
import type { Variation } from "./copier.ts";
import { PlainRun } from "./plain-run.ts";
import { renaming, tablesOf, type Fields, type Tables } from "./plain-values.ts";
import type { AuditQuestion } from "./questions.ts";

/** Why the answers to a question differ. */
export type Blame =
  /** Plain execution throws this error. */
  | { readonly kind: "throws"; readonly error: unknown }
  /** The function changes a value in place; the error has the line. */
  | { readonly kind: "changes"; readonly error: Error }
  /** It gives several answers for the same objects, or asks whether equal values are one object. */
  | { readonly kind: "chance" | "identity" }
  /** It distinguishes the state after a step from an equal one. */
  | { readonly kind: "successor" }
  /** It depends on the order of fields in these variables. */
  | { readonly kind: "order"; readonly variables: readonly number[] }
  | { readonly kind: "symmetry"; readonly permutation: Permutation }
  /** The model is not to blame. Each side has a line that the other lacks, or none. */
  | { readonly kind: "engine"; readonly claimed: string | undefined; readonly plain: string | undefined };

export interface AuditFinding {
  readonly question: AuditQuestion;
  readonly cause: Blame;
}

type Permutation = ReadonlyMap<Identity, Identity>;

interface Trial extends Variation {
  readonly permutation: Permutation | undefined;
}

/** Questions about a state, and the answers that they must have. */
interface Check {
  readonly state: unknown;
  readonly questions: readonly AuditQuestion[];
  readonly expected: readonly string[];
}

/** A function that uses a clock or chance probably shows it in this many calls. */
const repetitions = 20;

/** This many of the first checks are kept, to be repeated with the constants that are found later. */
const keptMax = 2000;

/** The answer of a function that throws. */
const fails = "an error";

/**
 * Executes a model's functions on plain objects, and compares the results with the engine's.
 *
 * The engine treats states as one if they differ only in which equal values are one object, in the order of fields, or by a
 * symmetry. So each state is copied in three ways that differ in all of these. Only if an answer differs, the audit varies one
 * thing at a time to find the cause.
 */
export class Audit {
  /** The sum of `PlainRun.work`. */
  work = 0;
  readonly #tables: Tables;
  readonly #variables: readonly number[];
  /** Variables whose order of fields is known to matter. Their order is not varied any more. */
  readonly #ordered: Set<number> = new Set();
  /** The sets of identities that are symmetric in this exploration. */
  readonly #symmetric: readonly (readonly Identity[])[];
  readonly #random: Random = new Random(0);
  readonly #constants: Constants = new Constants();
  readonly #kept: Check[] = [];

  constructor({ initial, identities }: Model<unknown>, symmetry: boolean) {
    this.#tables = tablesOf(initial[0] as Fields);
    this.#variables = [...Array(Object.keys(initial[0] as Fields).length + 1).keys()];
    this.#symmetric = identities
      .filter((set) => symmetry && set.symmetric && set.members.length > 1)
      .map(({ members }) => members);
  }

  /** The differences in a state. Those of the kind `order` may be harmless, so the audit continues after them, but not after others. */
  *check(state: unknown, questions: readonly AuditQuestion[]): Generator<AuditFinding> {
    const own = this.#run(state);
    const expected = questions.map((question) => question.claim?.(own) ?? answerOf(question, own));
    let last: PlainRun | undefined;
    for (const trial of this.#trials()) {
      for (;;) {
        const run = this.#run(state, trial);
        const odd = questions.find((question, i) => answerOf(question, run) !== expected[i]);
        this.work += run.work + questions.length;
        const changed = run.isIntact ? undefined : this.#changeIn(state, questions);
        if (changed !== undefined) return yield changed;
        if (last !== undefined) this.#constants.learn(last.described, run.described);
        last = run;
        if (odd === undefined) break;
        const cause = this.#causeOf(state, odd, trial);
        if (cause === undefined) break;
        if (cause.kind !== "order") return yield { question: odd, cause };
        for (const variable of cause.variables) this.#ordered.add(variable);
        yield { question: odd, cause };
      }
    }
    if (this.#kept.length < keptMax) this.#kept.push({ state, questions, expected });
    else yield* this.#checkConstants({ state, questions, expected });
  }

  /** Call it when the search has ended. An action may assign a constant long after the state in which it matters was audited. */
  *finish(): Generator<AuditFinding> {
    for (const check of this.#kept.splice(0)) yield* this.#checkConstants(check);
  }

  *#checkConstants({ state, questions, expected }: Check): Generator<AuditFinding> {
    const other = this.#constants.putInto(state as Fields);
    if (other === state) return;
    const run = this.#run(other);
    const question = questions.find((each, i) => answerOf(each, run) !== expected[i]);
    if (question !== undefined) yield { question, cause: { kind: "identity" } };
  }

  #run(state: unknown, variation?: Variation): PlainRun {
    return new PlainRun(state as Fields, this.#tables, this.#symmetric.length === 0, variation);
  }

  /** A reversal exposes a choice by order, and a rotation exposes a special member. */
  #trials(): readonly Trial[] {
    const random = this.#random;
    const reorders = (variable: number): boolean => !this.#ordered.has(variable);
    const trial = (
      isShared: boolean,
      order: NonNullable<Variation["order"]>,
      arrange: (members: Identity[]) => Identity[],
    ): Trial => {
      const pairs = this.#symmetric.flatMap((members) =>
        arrange([...members]).map((image, i) => [members[i]!, image] as const),
      );
      if (pairs.length === 0) return { isShared, order, reorders, permutation: undefined };
      const renames = [renaming(pairs), renaming(pairs.map(([from, to]) => [to, from]))] as const;
      return { isShared, order, reorders, renames, permutation: new Map(pairs) };
    };
    return [
      trial(true, "reversed", (members) => members.reverse()),
      trial(false, "alternating", (members) => [...members.slice(1), members[0]!]),
      trial(false, random.next(), (members) =>
        [...members].map(() => members.splice(random.below(members.length), 1)[0]!),
      ),
    ];
  }

  /** Finds the function, and the line, that changes a value in place. The engine cannot see that if the model catches the error. */
  #changeIn(state: unknown, questions: readonly AuditQuestion[]): AuditFinding {
    for (const question of questions) {
      let error: Error | undefined;
      const run = this.#run(state, { isShared: false, onChange: () => void (error ??= new Error()) });
      answerOf(question, run);
      if (error !== undefined) return { question, cause: { kind: "changes", error } };
    }
    return { question: questions[0]!, cause: { kind: "changes", error: new Error() } };
  }

  /** Undefined if the difference does not matter. */
  #causeOf(state: unknown, question: AuditQuestion, trial: Trial): Blame | undefined {
    const ask = (variation?: Variation): string => answerOf(question, this.#run(state, variation));
    const own = this.#run(state);
    const claimed = question.claim?.(own);
    let plain: string;
    try {
      plain = question.answer(own);
    } catch (error) {
      return { kind: "throws", error };
    }
    for (let i = 0; i < repetitions; i++) if (ask() !== plain) return { kind: "chance" };
    if (ask({ isShared: true }) !== plain || ask({ isShared: false }) !== plain) return { kind: "identity" };
    const { permutation, renames, ...unrenamed } = trial;
    if (ask(unrenamed) !== plain) return this.#orderCause(ask, unrenamed, plain);
    if (claimed !== undefined && claimed !== plain) {
      if (question.onEngineStates?.(own) === claimed) return { kind: "successor" };
      return { kind: "engine", claimed: lineMissing(claimed, plain), plain: lineMissing(plain, claimed) };
    }
    if (permutation === undefined || renames === undefined) return { kind: "chance" };
    const renamed = ask({ isShared: false, renames });
    if (renamed === plain)
      return ask(trial) === plain ? { kind: "chance" } : this.#orderCause(ask, trial, plain);
    // A condition stops at its first false case. In another order it may reach a case that makes no sense in such a state.
    return plain === "false" && renamed === fails ? undefined : { kind: "symmetry", permutation };
  }

  #orderCause(ask: (variation: Variation) => string, variation: Variation, plain: string): Blame {
    const open = this.#variables.filter((variable) => !this.#ordered.has(variable));
    const alone = open.filter(
      (variable) => ask({ ...variation, reorders: (each) => each === variable }) !== plain,
    );
    // With nothing left to vary, the cause must be the objects that the copies share.
    return open.length === 0
      ? { kind: "identity" }
      : { kind: "order", variables: alone.length > 0 ? alone : open };
  }
}

function answerOf(question: AuditQuestion, run: PlainRun): string {
  try {
    return question.answer(run);
  } catch {
    return fails;
  }
}

/** The first line that `text` has more often than `other`. */
function lineMissing(text: string, other: string): string | undefined {
  const count = (all: string, line: string): number => all.split("\n").filter((each) => each === line).length;
  return text.split("\n").find((line) => line !== "" && count(text, line) > count(other, line));
}
