import type { Event, Json, Finding } from "../../../model/index.ts";
import { plural } from "../../../model/plural.ts";
import { blameOneOf } from "../../verdicts/blame.ts";
import { omitUndefined } from "../../support/collections.ts";
import { toFinding } from "../../verdicts/guarantee-check.ts";
import { describeFinding } from "../../verdicts/sentences/index.ts";
import type { Outcome, Verdict, Violation } from "../../verdicts/verdict.ts";
import { explain, explanationTime, type Explanation, type ExplanationTime } from "./explanation.ts";
import type { ObjectFinding } from "./object-check.ts";
import type { KeyedObject, SplitHistory } from "./objects.ts";
import { isAnswered, type RecordedOperation, type TimedOperation } from "./operations.ts";
import type { CheckLimits } from "./turns.ts";
import { type CheckReport, conclude, undecided } from "../../verdicts/conclude.ts";
import { linearizabilityChecks } from "../../verdicts/checks/linearizability.ts";

/*
 * A history is checked in parts. Each *object*, such as one register among many, has a *key* and is checked
 * by itself. The history is linearizable if all its objects are. This file turns each object's raw result
 * (`ObjectFinding`) into an `ObjectVerdict`, and combines those into one verdict, in which the worst counts.
 */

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

interface ViolatedVerdict extends ObjectVerdict {
  readonly explanation: Explanation;
}

/** It tests the verdict, because reading `explanation` would compute that. */
function isViolated(object: ObjectVerdict): object is ViolatedVerdict {
  return object.verdict === "violated";
}

export interface LinearizabilityVerdict extends Verdict {
  /** One for each violated object, in the order of `objects`; computed on first access. */
  readonly findings: readonly Finding[];
  readonly objects: readonly ObjectVerdict[];
}

/**
 * Turns the finding of each object into the verdict on a history. A finding is undefined if the check ended
 * before it reached that object. Explanations share the time up to the deadline.
 */
export function buildVerdict<State>(
  split: SplitHistory<State>,
  findings: readonly (ObjectFinding | undefined)[],
  startMs: number,
  limits: CheckLimits,
): LinearizabilityVerdict {
  const { history, specification, objects, answered, covered } = split;
  const operations = history.invocations.length;
  const time = explanationTime(startMs, limits, objects.length);
  const verdicts = objects.map((object, index) => objectVerdict(split, object, findings[index], time));
  const detail = describeObjects(specification.name, verdicts, operations);
  const failed = (["violated", "unknown"] as const).find((outcome) =>
    verdicts.some(({ verdict }) => verdict === outcome),
  );

  const conclusion: Conclusion =
    failed === undefined && covered === 0
      ? answered > 0
        ? { detail: withoutContention, covered }
        : untestedConclusion(objects.flatMap((object) => object.operations()))
      : { failure: failed && { verdict: failed, detail }, detail, covered };
  const verdict = combineVerdicts(conclusion, verdicts, operations);
  return defineLazy(verdict, "evidence", () => ({
    objects: objects.map(({ invocations }, index) => {
      const finding = findings[index];
      const order = finding?.verdict === "holds" ? finding.order : undefined;
      return toEvidence(
        verdicts[index]!,
        order?.map((at) => history.events.indexAt(invocations[at]!)),
      );
    }),
  }));
}

const withoutContention = "no two processes use one object, so nothing was tested";

type Conclusion = Pick<CheckReport, "failure" | "detail" | "covered">;

/** For a linearizable history in which no response could have been wrong. */
function untestedConclusion(operations: readonly TimedOperation[]): Conclusion {
  if (operations.length === 0) return { detail: "the history has no operations", covered: 0 };

  const functions = [...new Set(operations.filter(isAnswered).map(({ f }) => f))].join(" and ");
  if (functions === "") {
    const detail = "no operation was answered, so nothing was tested";
    return { failure: undecided(detail), detail, covered: 0 };
  }
  const detail = `only ${functions} was answered, which is possible at any time, so nothing was tested`;
  return { detail, covered: 0 };
}

function objectVerdict<State>(
  { history, specification, isIndependent }: SplitHistory<State>,
  object: KeyedObject<State>,
  finding: ObjectFinding | undefined,
  time: ExplanationTime,
): ObjectVerdict {
  const { key, invocations } = object;
  const common = {
    key,
    ...(isIndependent ? { isIndependent } : {}),
    operations: invocations.length,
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
    const detail = `a linearization of ${plural(invocations.length, "operation")} was found (${algorithm}) and verified`;
    const verdict: ObjectVerdict = { ...common, verdict: "holds", algorithm, detail };
    return defineLazy(verdict, "linearization", () =>
      finding.order.map((at) => history.events.at(invocations[at]!)),
    );
  }
  if (finding.verdict === "unknown") {
    const answered = object.operations().filter(isAnswered).length;
    const detail =
      `${finding.ranOut} ran out after ${finding.configurations} configurations; ` +
      `explained up to ${finding.passed} of ${answered} completions`;
    return { ...common, verdict: "unknown", algorithm, detail };
  }
  const verdict: ObjectVerdict = {
    ...common,
    verdict: "violated",
    algorithm,
    detail: `not linearizable: no order explains ${plural(invocations.length, "operation")}`,
  };
  return defineLazy(verdict, "explanation", () =>
    explain({ history, specification, operations: object.operations() }, finding, time),
  );
}

/**
 * Adds a property that is computed when it is first read. An explanation, for one, needs further searches.
 */
function defineLazy<T extends object, Name extends keyof T>(
  target: T,
  name: Name,
  compute: () => NonNullable<T[Name]>,
): T {
  let value: NonNullable<T[Name]> | undefined;
  return Object.defineProperty(target, name, { enumerable: true, get: () => (value ??= compute()) });
}

const keysNamedMax = 20;

/** The detail of the whole verdict, such as "kv, 3 independent keys: key 7: not linearizable: ...". */
function describeObjects(name: string, objects: readonly ObjectVerdict[], operations: number): string {
  const isIndependent = objects.some((object) => object.isIndependent);
  const noun = objects.length === 1 ? "key" : "keys";
  const keys = isIndependent ? `${objects.length} independent ${noun}` : `${objects.length} ${noun}`;
  const describe = ({ key, detail }: ObjectVerdict): string =>
    key === undefined ? detail : `key ${key}: ${detail}`;

  const [violatedVerdict, ...otherVerdicts] = objects.filter(isViolated);
  if (violatedVerdict !== undefined) {
    const scope = isIndependent ? `, ${keys}` : "";
    return `${name}${scope}: ${describe(violatedVerdict)}${describeOtherViolations(otherVerdicts)}`;
  }

  const undecidedVerdicts = objects.filter(({ verdict }) => verdict === "unknown");
  if (undecidedVerdicts[0] !== undefined) {
    const total = isIndependent ? keys : objects.length;
    return `${name}: ${undecidedVerdicts.length} of ${total} undecided; ${describe(undecidedVerdicts[0])}`;
  }

  const scope = objects.length === 1 && !isIndependent ? "" : ` on ${keys}`;
  const algorithms =
    [...new Set(objects.map((object) => object.algorithm))].toSorted().join(", ") || "nothing to do";
  return `${name}: ${plural(operations, "operation")}${scope} can be linearized; the order was found (${algorithms}) and verified`;
}

function describeOtherViolations(otherVerdicts: readonly ObjectVerdict[]): string {
  if (otherVerdicts.length === 0) return "";
  const keys = otherVerdicts.slice(0, keysNamedMax).map(({ key }) => key);
  const more = otherVerdicts.length > keysNamedMax ? ` and ${otherVerdicts.length - keysNamedMax} more` : "";
  return `; also violated: ${otherVerdicts.length === 1 ? "key" : "keys"} ${keys.join(", ")}${more}`;
}

function combineVerdicts(
  conclusion: Conclusion,
  objects: readonly ObjectVerdict[],
  operations: number,
): LinearizabilityVerdict {
  const violatedVerdicts = objects.filter(isViolated);
  const undecidedVerdicts = objects.filter((object) => object.verdict === "unknown");
  const concluded = conclude({
    name: "linearizable",
    meaning: linearizabilityChecks.linearizable.meaning,
    ...conclusion,
    coverage: {
      examined: operationsIn(objects) - operationsIn(undecidedVerdicts),
      skipped: operationsIn(undecidedVerdicts),
    },
    counts: {
      operations,
      objects: objects.length,
      undecided: undecidedVerdicts.length,
      violated: violatedVerdicts.length,
    },
  });
  const verdict: LinearizabilityVerdict = { ...concluded, findings: [], objects };

  const [firstViolated] = violatedVerdicts;
  if (firstViolated !== undefined) {
    defineLazy(verdict, "findings", () => violatedVerdicts.map(({ explanation }) => findingOf(explanation)));
    defineLazy(verdict, "violation", () => violationOf(firstViolated.explanation));
  }
  return verdict;
}

/** Operations are given by the index of their invocation. */
function toEvidence(object: ObjectVerdict, linearization: readonly number[] | undefined): Json {
  const { key, verdict, algorithm, operations, detail, explanation } = object;
  return omitUndefined({
    key,
    verdict,
    algorithm,
    operations,
    detail,
    linearization,
    explanation: explanation && explanationToJson(explanation),
  });
}

function explanationToJson(explanation: Explanation): Json {
  const indexes = (operations: readonly RecordedOperation[]): number[] =>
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

function findingOf(explanation: Explanation): Finding {
  const events = accusedEvents(explanation);
  // The responses contradict each other, but any one of them may be the wrong one.
  const servers = events.filter(({ type }) => type !== "invoke").map(({ server }) => server);
  return toFinding({
    kind: "not-linearizable",
    details: explanation.details,
    at: explanation.earliest.completion,
    with: events,
    blame: blameOneOf(servers),
  });
}

function violationOf(explanation: Explanation): Violation {
  const { details, earliest } = explanation;
  const summary = describeFinding({ kind: "not-linearizable", details });
  // They are accused of nothing, so the finding does not have them.
  const unanswered = explanation.unanswered.map(({ invocation }) => invocation);
  const events = [...accusedEvents(explanation), ...unanswered].sort((a, b) => a.index - b.index);
  if (details.timedOut === "locating") return { summary, events };
  return { summary, events, earliest: earliest.completion ?? earliest.invocation };
}

/** Leaves out the operations that were only suspects when the time ran out. */
function accusedEvents({ details, earliest, minimal }: Explanation): readonly Event[] {
  if (details.timedOut === "locating") return [];
  const operations = details.timedOut === "reducing" ? [earliest] : minimal;
  // The parts of a drain share their events.
  const byInvocation = new Map(operations.map((operation) => [operation.invokedAt, operation]));
  const events = [...byInvocation.values()].flatMap(({ invocation, completion }) =>
    completion === undefined ? [invocation] : [invocation, completion],
  );
  return events.sort((a, b) => a.index - b.index);
}
