import { OperationError } from "../../../../model/errors.ts";
import { runModelUntil } from "../../../support/running-calls.ts";
import { Random } from "../../../../model/random.ts";
import {
  ModelError,
  nameOf,
  type Action,
  type Model,
  type Now,
} from "../../../../model/specification/index.ts";
import { Audit, type AuditBlame, type AuditFinding } from "../audit/audit.ts";
import { AuditBudget, type AuditReason } from "../audit/budget.ts";
import {
  aboutCondition,
  aboutSteps,
  type ClaimedStep,
  type Condition,
  type AuditQuestion,
} from "../audit/questions.ts";
import type { Predicates } from "../properties/predicates.ts";
import type { Knowledge } from "../properties/property-knowledge.ts";
import type { StepProperties } from "../properties/step-properties.ts";
import { pairsOf, type FieldPair } from "../states/field-orders.ts";
import type { Fingerprints } from "../states/fingerprints.ts";
import { type Ids, type Layout, type Packing, tableDepthsOf } from "../states/layout.ts";
import { changesInPlace, dependsOnMore, failureOf } from "../steps/attempt.ts";
import type { Urgency } from "../steps/firsts.ts";
import { placeOfError, placeOfFunction } from "../steps/source-place.ts";
import type { Rows, EnabledSteps } from "../steps/step-finder.ts";
import type { Instance, Transitions } from "../steps/transitions.ts";
import { FieldOrderCheck } from "./field-order-check.ts";
import { Revisits } from "./revisits.ts";

/*
 * The engine runs a function of the model once, and reuses the result wherever the same values are read. That
 * is wrong if the function depends on anything else, such as a clock or the identity of an object. An *audit*
 * runs it as plain JavaScript and compares the results.
 */

/**
 * Which states are audited as a whole: a sample, all of them, or none, if the result is confirmed in another
 * way.
 */
export type AuditScope = "sample" | "all" | "none";

/** The parts of a `Program` whose claims are audited. */
export interface AuditedProgram {
  readonly model: Model<unknown>;
  readonly layout: Layout;
  readonly packing: Packing;
  readonly fingerprints: Fingerprints;
  readonly transitions: Transitions;
  readonly knowledge: Knowledge;
  readonly predicates: Predicates;
  readonly stepProperties: StepProperties;
  /** The state as the model sees it, from the ids of its components' values. */
  stateOf(ids: Ids): unknown;
}

export const comparesByIdentity =
  "compares lists, records or sets with ===, includes or indexOf: compare their contents with equal(a, b) from zabcheck/model";

/** Looking at this many rows costs about as much as one unit of `PlainRun.work`. */
const rowsPerWork = 200;

/**
 * This class chooses what to audit, collects what the engine claims, and turns a difference into an error:
 * ModelError if the model is to blame, and OperationError otherwise.
 *
 * Three things lead to an audit, each as far as its account in `AuditBudget` allows:
 *
 * - Whole states: a random sample of the rows (packed states), with all actions and conditions.
 * - Suspects: single calls in which a function has done something new. Their urgency names their account.
 * - Revisits, under symmetry: an earlier call, in a state that differs in table entries that it did not read.
 *
 * A *wide check* repeats an audit with other orders of fields and other permutations of identities. It has an
 * account of its own. The other accounts are:
 *
 *     account  pays for                                                a wide check follows
 *     first    a call that did something for the first time            yes
 *     near     a call with new values soon after that; revisits        yes
 *     new      a later call with new values                            only with the scope "all"
 *     caught   a call of a function that may have caught an error      no
 *     state    whole states                                            no
 */
export class Auditor {
  /** The position of the row that is being audited. If an audit throws, this tells the caller where. */
  row = 0;
  /** The work (see `PlainRun.work`) that whole states have taken. */
  stateWork = 0;
  readonly #program: AuditedProgram;
  readonly #scope: AuditScope;
  readonly #audit: Audit;
  readonly #budget: AuditBudget = new AuditBudget();
  readonly #random: Random = new Random(0);
  /** Only under symmetry. */
  readonly #revisits: Revisits<Action<unknown> | Condition> | undefined;
  readonly #fieldOrders: FieldOrderCheck;
  /** What the running audit has asked. `#tryAudit` may ask it again in a wide check. */
  readonly #recentChecks: { readonly state: unknown; readonly questions: readonly AuditQuestion[] }[] = [];

  /** `firstFlag`: where the flags of `FieldOrderCheck` begin in `Knowledge`, which workers share. */
  constructor(
    program: AuditedProgram,
    options: { scope: AuditScope; hasSymmetry: boolean; firstFlag: number },
  ) {
    this.#program = program;
    this.#scope = options.scope;
    this.#audit = new Audit(program.model, options.hasSymmetry, tableDepthsOf(program.model));
    this.#revisits = options.hasSymmetry ? new Revisits(program.layout) : undefined;
    this.#fieldOrders = new FieldOrderCheck(program.knowledge, options.firstFlag);
  }

  /**
   * Audits rows that the search has expanded, and returns how many it has audited as a whole. `steps` must
   * find all their steps. Only states that are expanded for the first time are audited as a whole.
   */
  auditExpanded(rows: Rows, steps: () => EnabledSteps, { areNew }: { areNew: boolean }): number {
    const count = areNew ? this.#auditWholeStates(rows, steps) : 0;
    this.revisit(rows, steps);
    // The other audits may run functions for the first time, so the suspects come last.
    this.#auditSuspects(rows, steps);
    return count;
  }

  #auditSuspects(rows: Rows, steps: () => EnabledSteps): void {
    const { model, transitions } = this.#program;
    const auditedPairs = new Set<number>();
    for (const { row, action: index, urgency, reads } of transitions.suspects.drain()) {
      const action = model.actions[index]!;
      if (urgency === "first") this.#revisits?.add(action, reads, this.#idsOfRow(rows, row));
      // One audit covers all instances of the action in this row.
      const rowAndAction = row * model.actions.length + index;
      if (auditedPairs.has(rowAndAction)) continue;
      const wasAudited = this.#tryAudit(urgency, () => this.#auditRow(rows, row, steps, action));
      if (wasAudited) auditedPairs.add(rowAndAction);
    }
  }

  /** Audits consecutive rows, from a random one on, until the budget is used up. Returns their number. */
  #auditWholeStates(rows: Rows, steps: () => EnabledSteps): number {
    const firstRow = this.#random.below(Math.max(1, rows.count));
    const workBefore = this.#audit.work;

    let auditedCount = 0;
    while (auditedCount < rows.count) {
      const row = (firstRow + auditedCount) % rows.count;
      const wasAudited = this.#tryAudit("state", () => this.#auditRow(rows, row, steps, "whole state"));
      if (!wasAudited) break;
      auditedCount++;
    }

    this.stateWork += this.#audit.work - workBefore;
    return auditedCount;
  }

  /** The work of all audits so far. */
  get work(): number {
    return this.#audit.work;
  }

  /** Audits a condition that the engine has just evaluated in a state, if that is worth the time. */
  auditCondition(condition: Condition, ids: Ids, urgency: Urgency, reads: readonly number[]): void {
    if (urgency === "first") this.#revisits?.add(condition, reads, ids);
    // A call that did nothing new has no account of its own. It is audited only if everything must be.
    if (urgency === "none" && this.#scope !== "all") return;
    const account = urgency === "none" ? "new" : urgency;
    this.#tryAudit(account, () => this.#checkCondition(condition, ids));
  }

  /**
   * Looks through the rows for states in which `Revisits` wants an earlier call audited again, and audits the
   * call there. An action can be audited only with its steps, so without `steps` only conditions are.
   */
  revisit(rows: Rows, steps?: () => EnabledSteps): void {
    const visit = (target: Action<unknown> | Condition, row: number): void => {
      this.row = row;
      const isCondition = "test" in target;
      if (isCondition) this.#checkCondition(target, this.#idsOfRow(rows, row));
      else if (steps !== undefined) this.#auditRow(rows, row, steps, target);
    };
    const searchWork = rows.count / rowsPerWork;
    const tryWithinBudget = (search: () => void): boolean => this.#tryAudit("near", search, searchWork);
    this.#revisits?.search(rows, this.#program.packing, tryWithinBudget, visit);
  }

  /** Notes that the engine has merged values in which these fields have different orders. */
  noteReordered(pairs: readonly FieldPair[]): void {
    this.#fieldOrders.noteVaries(pairs);
  }

  /** The last checks, when the search has ended. Like all of the audit, they are a sample, as time allows. */
  finish(deadline: number): void {
    runModelUntil(deadline, () => this.#throwOrNote(this.#audit.finish()));
    this.#fieldOrders.checkAllPairs();
  }

  /**
   * Runs an audit, and perhaps its wide check. Returns false if the scope or the budget does not allow the
   * audit. `work` is what it costs besides plain execution.
   */
  #tryAudit(account: Exclude<AuditReason, "wide">, audit: () => void, work: number = 0): boolean {
    if (this.#scope === "none") return false;
    // If everything must be audited, the account "first" pays, because it has no limit.
    const payingAccount = this.#scope === "all" ? "first" : account;
    if (!this.#charge(payingAccount, audit, work)) return false;

    // The list is emptied in any case, so that a later wide check does not repeat this audit's questions.
    const checks = this.#recentChecks.splice(0);
    if (!this.#deservesWideCheck(account)) return true;
    for (const { state, questions } of checks) {
      this.#charge("wide", () => this.#throwOrNote(this.#audit.checkWidely(state, questions)));
    }
    return true;
  }

  #deservesWideCheck(account: AuditReason): boolean {
    if (account === "new") return this.#scope === "all";
    return account === "first" || account === "near";
  }

  /** Runs an audit at an account's expense. Returns false if the account is used up. */
  #charge(account: AuditReason, audit: () => void, extraWork: number = 0): boolean {
    return this.#budget.spend(account, () => {
      const before = this.#audit.work;
      audit();
      return extraWork + this.#audit.work - before;
    });
  }

  #checkCondition(condition: Condition, ids: Ids): void {
    this.#ask(this.#program.stateOf(ids), [aboutCondition(condition)]);
  }

  /** Audits a row's fingerprint, and either the steps of one action or all steps and conditions. */
  #auditRow(
    { rows, firstOffset, stride }: Rows,
    row: number,
    findSteps: () => EnabledSteps,
    target: Action<unknown> | "whole state",
  ): void {
    const { model, predicates } = this.#program;
    const isWhole = target === "whole state";
    const actions = isWhole ? model.actions : [target];
    const steps = findSteps();
    this.row = row;
    // `#claimedStep` may run step properties for the first time. Those suspects must name this row.
    this.#program.transitions.suspects.row = row;

    const rowStart = firstOffset + row * stride;
    const ownRow = rows.subarray(rowStart, rowStart + stride);
    const claimedSteps: ClaimedStep[] = [];
    for (let step = 0; step < steps.count; step++) {
      if (steps.offsets[step] !== rowStart) continue;
      const record = steps.effects[step]!;
      if (actions.includes(this.#instanceOf(record).action))
        claimedSteps.push(this.#claimedStep(record, ownRow));
    }

    const ids = this.#idsOf(ownRow);
    const claims = isWhole ? predicates.claims(ids) : [];
    const aboutConditions = claims.map(([condition, result]) => aboutCondition(condition, result));
    this.#ask(this.#program.stateOf(ids), [...aboutSteps(model, actions, claimedSteps), ...aboutConditions]);
    this.#checkFingerprint(ids, ownRow);
  }

  /** Compares the fingerprints at the end of a row, which were updated step by step, with fresh ones. */
  #checkFingerprint(ids: Ids, row: Int32Array): void {
    const { model, packing, fingerprints } = this.#program;
    const recomputedRow = row.slice();
    fingerprints.write(ids, recomputedRow, packing.wordCount);
    if (recomputedRow.some((int, i) => int !== row[i])) {
      throw engineError(model, "a state has the wrong fingerprint");
    }
  }

  #instanceOf(record: number): Instance {
    const { instances, effects } = this.#program.transitions;
    return instances[effects.instanceOf(record)]!;
  }

  /** What the engine says about a step from a row. `record` is the step's cached effect. */
  #claimedStep(record: number, row: Int32Array): ClaimedStep {
    const { transitions, predicates, stepProperties } = this.#program;
    const { action, parameters } = this.#instanceOf(record);
    const breaks = stepProperties.check(record, row);

    const successor = row.slice();
    transitions.effects.replay(record, successor);
    const ids = this.#idsOf(successor);
    const after = this.#program.stateOf(ids) as Now<unknown>;
    return { action, parameters, after, breaks, isWithinBounds: predicates.constraint(ids) };
  }

  #idsOfRow({ rows, firstOffset, stride }: Rows, row: number): Ids {
    return this.#idsOf(rows, firstOffset + row * stride);
  }

  #idsOf(rows: Int32Array, rowStart: number = 0): Ids {
    const ids = new Int32Array(this.#program.layout.components.length);
    this.#program.packing.unpack(rows, rowStart, ids);
    return ids;
  }

  /** Puts questions to the audit, and remembers them for a wide check. */
  #ask(state: unknown, questions: readonly AuditQuestion[]): void {
    this.#throwOrNote(this.#audit.check(state, questions));
    this.#recentChecks.push({ state, questions });
  }

  /**
   * Throws the error for a difference that the audit has found. A difference that comes from the order of
   * fields is only noted, unless that order is also known to vary (see `FieldOrderCheck`).
   */
  #throwOrNote(differences: Iterable<AuditFinding>): void {
    for (const { question, cause } of differences) {
      if (cause.kind !== "order") throw toError(this.#program.model, question, cause);
      this.#fieldOrders.noteMatters(cause.kinds.flatMap(pairsOf), question);
      this.#fieldOrders.checkOwnPairs();
    }
  }
}

function toError(
  model: Model<unknown>,
  { name, author }: AuditFinding["question"],
  cause: Exclude<AuditBlame, { kind: "order" }>,
): Error {
  const refusal = (reason: string, place = placeOfFunction(author)): Error =>
    new ModelError(`${name}: ${reason}`, { place });
  switch (cause.kind) {
    case "throws":
      return failureOf(cause.error, name, author);
    case "changes":
      return refusal(changesInPlace, placeOfError(cause.error));
    case "chance":
      return refusal(dependsOnMore);
    case "identity":
      return refusal(
        String(author).includes("structuredClone")
          ? `changes a clone in which equal parts may be one object, or ${comparesByIdentity}; copy with [...list] and { ...record }`
          : comparesByIdentity,
      );
    case "successor":
      return refusal(`depends on the order of a record's fields, or ${comparesByIdentity}`);
    case "symmetry": {
      const moved = [...cause.permutation].filter(([from, to]) => from !== to);
      const renamed = moved.map(([from, to]) => `${nameOf(from)} to ${nameOf(to)}`).join(", ");
      return refusal(
        `distinguishes identities that are declared symmetric (renaming ${renamed} changes its result): treat them alike, or use --no-symmetry`,
      );
    }
    case "engine": {
      const quote = (line: string | undefined): string =>
        line === undefined ? "nothing like it" : `'${line.slice(0, 200)}'`;
      return engineError(
        model,
        `for ${name}, the engine has ${quote(cause.claimed)} and plain JavaScript has ${quote(cause.plain)}`,
      );
    }
  }
}

function engineError({ name }: Model<unknown>, what: string): OperationError {
  return new OperationError(
    "audit-failed",
    `the audit of ${name} found a difference: ${what}`,
    "remove any variable that the model keeps outside of its state; if there is none, please report this as a defect of zabcheck",
  );
}
