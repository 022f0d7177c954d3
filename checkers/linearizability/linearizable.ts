import { InputError } from "../../model/errors.ts";
import type { Event, Json, SequentialSpecification, Finding } from "../../model/index.ts";
import { blameOneOf } from "../blame.ts";
import { omitUndefined } from "../omit-undefined.ts";
import { toFinding } from "../guarantee-check.ts";
import { describeFinding } from "../sentences/index.ts";
import { worst, type Outcome, type Verdict, type Violation } from "../verdict.ts";
import { explain, type Explanation } from "./explanation.ts";
import { splitByIndependentKey } from "./independent.ts";
import { ObjectCheck, type ObjectFinding } from "./object-check.ts";
import { operationsOf, type Locate, type TimedOperation } from "./operations.ts";

export interface LinearizabilityOptions {
  /** Time for the whole check, in ms; 5 minutes by default. */
  readonly timeMs?: number;
  /** Bytes that the search may hold, approximately; 2 GiB by default. */
  readonly memoryBytes?: number;
  /** Check every object, even after a violation. */
  readonly allKeys?: boolean;
  /** "search" skips the specialised algorithms. */
  readonly algorithm?: "auto" | "search";
  /**
   * If all values are tuples `[key value]`, treat them as Jepsen's independent keys, each a separate object.
   * `true` demands that a read or a cas shows it.
   */
  readonly independentKeys?: boolean | "always";
  /** How events are named in messages about bad input. */
  readonly locate?: Locate;
}

/** The verdict on one independent object of the history. */
export interface ObjectVerdict {
  /** Undefined when the history is one object. */
  readonly key: string | undefined;
  /** Whether the key is one of Jepsen's independent keys. */
  readonly isIndependent?: boolean;
  readonly verdict: Outcome;
  /** "search", or the specialised algorithm whose conditions held. */
  readonly algorithm: string;
  readonly operations: number;
  /** One sentence for people. */
  readonly detail: string;
  /** Invocations in the order of a linearization that the verifier has accepted; for `holds`. */
  readonly linearization?: readonly Event[];
  /** For `violated`; computed on first access. */
  readonly explanation?: Explanation;
}

export interface LinearizabilityVerdict extends Verdict {
  /** One for each violated object, in the order of `objects`; computed on first access. */
  readonly findings: readonly Finding[];
  readonly objects: readonly ObjectVerdict[];
}

/**
 * Checks whether a history is linearizable (Herlihy & Wing, TOPLAS 12(3), 1990) with respect to a sequential
 * specification, which takes only a few lines to write:
 *
 * ```ts
 * import { linearizable } from "zabcheck/checkers";
 * import type { SequentialSpecification } from "zabcheck/model";
 *
 * /** `take` gives out tickets 1, 2, 3, ... *\/
 * const tickets: SequentialSpecification<number> = {
 *   name: "tickets",
 *   initial: 0,
 *   key: String,
 *   step: (given, call) => (call.result === undefined || call.result === given + 1 ? [given + 1] : []),
 * };
 *
 * const verdict = linearizable(events, tickets);
 * verdict.verdict; // "holds", "violated" or "unknown"
 * verdict.detail; // "2 operations, and not linearizable: no order explains them: take -> 1 (event 3) can't
 * be explained" ```
 *
 * `info` completions and missing ones may have happened at any later time or never, `fail` never happened;
 * intervals are closed, at equal times invocations come first. Throws InputError for an invalid history (see
 * operationsOf) and for calls that the specification refuses. `violation` and `explanation` are computed when
 * first read.
 *
 * @example
 * import { linearizable } from "zabcheck/checkers";
 * import { HistoryBuilder, register } from "zabcheck/model";
 *
 * const { events } = new HistoryBuilder().invoke(0, "write", 1).ok(0).invoke(1, "read").ok(1, 1);
 * const { verdict } = linearizable(events, register()); // "holds"
 */
export function linearizable<State>(
  events: readonly Event[],
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions = {},
): LinearizabilityVerdict {
  const operations = operationsOf(events, options.locate);
  return linearizableOperations(operations, specification, options);
}

/** Like `linearizable`, for operations that are already paired, in call order. */
export function linearizableOperations<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions = {},
): LinearizabilityVerdict {
  const objects = splitIntoObjects(operations, specification, options);
  const deadline = performance.now() + (options.timeMs ?? timeMsDefault);
  const findings = decideAll(objects, deadline, options);
  return buildVerdict(objects, findings, specification, operations.length);
}

/** The default limits of a check: its time in ms, and the bytes that it may hold. */
export const timeMsDefault: number = 300_000;
export const memoryBytesDefault: number = 2 ** 31;

/** One independent object, with its decision. */
export interface KeyedObject<State> {
  readonly key: string | undefined;
  readonly isIndependent: boolean;
  readonly check: ObjectCheck<State>;
}

export function splitIntoObjects<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
  options: LinearizabilityOptions,
): readonly KeyedObject<State>[] {
  const independent =
    options.independentKeys === undefined || options.independentKeys === false
      ? undefined
      : splitByIndependentKey(operations, options.independentKeys === "always");
  if (independent === undefined && options.independentKeys === "always")
    throw new InputError(
      "--independent-keys: expected [key value] in every invocation and completion",
      "leave it out",
    );
  const useSpecialised = options.algorithm !== "search";
  return [...(independent ?? new Map([[undefined, operations]]))].flatMap(([outer, whole]) => {
    refuseUnknownCalls(whole, specification, options.locate);
    const calls = specification.interpret?.(whole) ?? whole;
    return [...partitioned(calls, specification)].map(([inner, keyOperations]) => ({
      key: outer === undefined || inner === undefined ? (outer ?? inner) : `${outer} ${inner}`,
      isIndependent: outer !== undefined,
      check: new ObjectCheck(keyOperations, specification, useSpecialised),
    }));
  });
}

export function buildVerdict<State>(
  objects: readonly KeyedObject<State>[],
  findings: readonly (ObjectFinding | undefined)[],
  specification: SequentialSpecification<State>,
  operations: number,
): LinearizabilityVerdict {
  const verdicts = objects.map((object, at) => objectVerdict(object, findings[at]));
  return combineVerdicts(specification, verdicts, operations, untestedResult(objects, specification));
}

/** The result to report instead of `holds` if no response could have been wrong. */
function untestedResult<State>(
  objects: readonly KeyedObject<State>[],
  specification: SequentialSpecification<State>,
): Pick<Verdict, "vacuous" | "detail"> | Pick<Verdict, "verdict" | "detail"> | undefined {
  const canBeWrong = (operation: TimedOperation): boolean =>
    operation.return !== Infinity && specification.effect?.(operation) === undefined;
  if (objects.some(({ check }) => check.operations.some(canBeWrong))) return undefined;
  const operations = objects.flatMap(({ check }) => check.operations);
  if (operations.length === 0) return { vacuous: true, detail: "the history has no operations" };
  const answered = operations.filter((operation) => operation.return !== Infinity);
  if (answered.length === 0)
    return { verdict: "unknown", detail: "no operation was answered, so nothing was tested" };
  const functions = [...new Set(answered.map(({ f }) => f))].join(" and ");
  const detail = `only ${functions} was answered, which is possible at any time, so nothing was tested`;
  return { vacuous: true, detail };
}

/** The operations of each independent object; one object without a name when they can't be separated. */
function partitioned<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
): ReadonlyMap<string | undefined, readonly TimedOperation[]> {
  const whole = new Map([[undefined, operations]]);
  if (specification.partition === undefined) return whole;
  const byKey = new Map<string | undefined, TimedOperation[]>();
  for (const operation of operations) {
    const key = specification.partition(operation);
    if (key === undefined) return whole;
    const keyOperations = byKey.get(key);
    if (keyOperations === undefined) byKey.set(key, [operation]);
    else keyOperations.push(operation);
  }
  return byKey;
}

function refuseUnknownCalls<State>(
  operations: readonly TimedOperation[],
  specification: SequentialSpecification<State>,
  locate: Locate = (event) => `event ${event.index}`,
): void {
  if (specification.refuse === undefined) return;
  for (const operation of operations) {
    const reason = specification.refuse(operation);
    if (reason === undefined) continue;
    const event =
      specification.refuse({ ...operation, result: undefined }) === undefined
        ? operation.completion
        : undefined;
    throw new InputError(
      `${locate(event ?? operation.invocation)}: ${specification.name} has no such operation: ${reason}`,
      "Choose the data type that the history is about with --as.",
    );
  }
}

/**
 * An object's first time slice, in ms. It doubles in each round, so that a hard object does not block the
 * others.
 */
const firstTurnMs = 100;

/** Checks the objects in rounds of growing time slices. An object that got no turn has no finding. */
export function decideAll<State>(
  objects: readonly KeyedObject<State>[],
  deadline: number,
  options: LinearizabilityOptions,
  roundsMax: number = Infinity,
): (ObjectFinding | undefined)[] {
  const memoryBytes = options.memoryBytes ?? memoryBytesDefault;
  const findings: (ObjectFinding | undefined)[] = objects.map(() => undefined);
  let pending = objects.map((_, at) => at);
  for (let round = 0; pending.length > 0 && round < roundsMax; round++) {
    const bytesMax = memoryBytes / pending.length;
    const undecided: number[] = [];
    for (const at of pending) {
      const turnEnd = performance.now() + firstTurnMs * 2 ** round;
      const { check } = objects[at] as KeyedObject<State>;
      const finding = check.run({ deadline: Math.min(deadline, turnEnd), bytesMax });
      findings[at] = finding;
      if (finding.verdict === "violated" && options.allKeys !== true) return findings;
      if (finding.verdict === "unknown" && (finding.ranOut === "time" || pending.length > 1))
        undecided.push(at);
    }
    const isStuck =
      undecided.length === pending.length && undecided.every((at) => findings[at]?.ranOut === "memory");
    if (performance.now() >= deadline || undecided.length === 0 || isStuck) break;
    pending = undecided;
  }
  return findings;
}

function objectVerdict<State>(
  { key, isIndependent, check }: KeyedObject<State>,
  finding: ObjectFinding | undefined,
): ObjectVerdict {
  const common = {
    key,
    ...(isIndependent ? { isIndependent } : {}),
    operations: check.operations.length,
  };
  if (finding === undefined) {
    return {
      ...common,
      verdict: "unknown",
      algorithm: "none",
      detail: "not checked: another key's violation ended the check",
    };
  }
  const algorithm = finding.algorithm.name;
  if (finding.verdict === "holds") {
    const detail = `a linearization of ${operationsText(check.operations.length)} was found (${algorithm}) and verified`;
    const verdict: ObjectVerdict = { ...common, verdict: "holds", algorithm, detail };
    return withLazy(verdict, "linearization", () =>
      (finding.order ?? []).map((at) => (check.operations[at] as TimedOperation).invocation),
    );
  }
  if (finding.verdict === "unknown") {
    const answered = check.operations.filter((operation) => operation.return !== Infinity).length;
    const detail =
      `${String(finding.ranOut)} ran out after ${finding.configurations} configurations; ` +
      `explained up to ${finding.passed} of ${answered} completions`;
    return { ...common, verdict: "unknown", algorithm, detail };
  }
  const verdict: ObjectVerdict = {
    ...common,
    verdict: "violated",
    algorithm,
    detail: `not linearizable: no order explains ${operationsText(check.operations.length)}`,
  };
  return withLazy(verdict, "explanation", () => explain(check, finding));
}

/** Adds a property that is computed when it is first read. */
function withLazy<T extends object, Name extends keyof T>(
  target: T,
  name: Name,
  compute: () => NonNullable<T[Name]>,
): T {
  let value: NonNullable<T[Name]> | undefined;
  return Object.defineProperty(target, name, { enumerable: true, get: () => (value ??= compute()) });
}

function operationsText(count: number): string {
  return count === 1 ? "1 operation" : `${count} operations`;
}

const keysNamedMax = 20;

/** The part of a verdict's detail that follows the name of the specification. */
function describeObjects(objects: readonly ObjectVerdict[], operations: number): string {
  const isIndependent = objects.some((object) => object.isIndependent);
  const keys = `${objects.length} ${isIndependent ? "independent " : ""}${objects.length === 1 ? "key" : "keys"}`;
  const describe = ({ key, detail }: ObjectVerdict): string =>
    key === undefined ? detail : `key ${key}: ${detail}`;

  const [broken, ...others] = objects.filter(({ verdict }) => verdict === "violated");
  if (broken !== undefined)
    return `${isIndependent ? `, ${keys}` : ""}: ${describe(broken)}${describeOtherViolations(others)}`;

  const undecided = objects.filter(({ verdict }) => verdict === "unknown");
  if (undecided[0] !== undefined)
    return `: ${undecided.length} of ${isIndependent ? keys : objects.length} undecided; ${describe(undecided[0])}`;

  const over = objects.length === 1 && !isIndependent ? "" : ` on ${keys}`;
  const algorithms = [...new Set(objects.map((object) => object.algorithm))].join(", ");
  return `: ${operationsText(operations)}${over} can be linearized; the order was found (${algorithms || "nothing to do"}) and verified`;
}

function describeOtherViolations(others: readonly ObjectVerdict[]): string {
  if (others.length === 0) return "";
  const keys = others.slice(0, keysNamedMax).map(({ key }) => key);
  const more = others.length > keysNamedMax ? ` and ${others.length - keysNamedMax} more` : "";
  return `; also violated: ${others.length === 1 ? "key" : "keys"} ${keys.join(", ")}${more}`;
}

function combineVerdicts<State>(
  specification: SequentialSpecification<State>,
  objects: readonly ObjectVerdict[],
  operations: number,
  untested: ReturnType<typeof untestedResult>,
): LinearizabilityVerdict {
  const outcome = worst(objects.map((object) => object.verdict));
  const violated = objects.filter((object) => object.verdict === "violated");
  const [broken] = violated;
  const undecided = objects.filter((object) => object.verdict === "unknown");
  const verdict: LinearizabilityVerdict = {
    name: "linearizable",
    meaning:
      "The history is linearizable: some order of the operations explains all responses, and respects real time.",
    verdict: outcome,
    detail: `${specification.name}${describeObjects(objects, operations)}`,
    ...(outcome === "holds" ? untested : {}),
    findings: [],
    coverage: { examined: operationsIn(objects) - operationsIn(undecided), skipped: operationsIn(undecided) },
    counts: {
      operations,
      objects: objects.length,
      undecided: undecided.length,
      violated: violated.length,
    },
    objects,
  };
  const withEvidence = withLazy<LinearizabilityVerdict, "evidence">(verdict, "evidence", () => ({
    objects: objects.map(toEvidence),
  }));
  if (broken === undefined) return withEvidence;
  withLazy(withEvidence, "findings", () => violated.map(findingOf));
  return withLazy<LinearizabilityVerdict, "violation">(withEvidence, "violation", () => violationOf(broken));
}

/** Operations are given by the index of their invocation. */
function toEvidence(object: ObjectVerdict): Json {
  const { key, verdict, algorithm, operations, detail, linearization, explanation } = object;
  return omitUndefined({
    key,
    verdict,
    algorithm,
    operations,
    detail,
    linearization: linearization?.map(({ index }) => index),
    explanation: explanation && explanationToJson(explanation),
  });
}

function explanationToJson(explanation: Explanation): Json {
  const indexes = (operations: readonly TimedOperation[]): number[] =>
    operations.map(({ invocation }) => invocation.index);
  return {
    summary: describeFinding({ kind: "not-linearizable", details: explanation.details }),
    earliest: explanation.earliest.invocation.index,
    isEarliest: explanation.isEarliest,
    concurrent: indexes(explanation.concurrent),
    longest: explanation.longest.map(({ order, state }) => ({ order: indexes(order), state })),
    minimal: indexes(explanation.minimal),
    isMinimal: explanation.isMinimal,
    from: [...explanation.from],
    confirmed: explanation.confirmed,
  };
}

function operationsIn(objects: readonly ObjectVerdict[]): number {
  return objects.reduce((sum, { operations }) => sum + operations, 0);
}

function findingOf(broken: ObjectVerdict): Finding {
  const { events, earliest } = violationOf(broken);
  const servers = events.filter(({ type }) => type !== "invoke").map(({ server }) => server);
  return toFinding({
    kind: "not-linearizable",
    details: broken.explanation!.details,
    at: earliest,
    with: events,
    blame: blameOneOf(servers),
  });
}

function violationOf(broken: ObjectVerdict): Violation {
  const explanation = broken.explanation as Explanation;
  const events = explanation.minimal.flatMap(({ invocation, completion }) =>
    completion === undefined ? [invocation] : [invocation, completion],
  );
  return {
    summary: describeFinding({ kind: "not-linearizable", details: explanation.details }),
    // The parts of a drain share their events.
    events: [...new Set(events)].sort((a, b) => a.index - b.index),
    earliest: explanation.earliest.completion ?? explanation.earliest.invocation,
  };
}
