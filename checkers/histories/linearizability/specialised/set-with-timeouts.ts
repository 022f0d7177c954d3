import { type Json, setOfValues } from "../../../../model/index.ts";
import { identityOf } from "../../../../model/sequential/data-types/index.ts";
import { DepthFirstAgenda } from "../agenda.ts";
import { isAnswered, rankBeforeAll, type TimedOperation } from "../operations.ts";
import { buildProblem } from "../problem.ts";
import { SearchStrategy } from "../strategy.ts";
import type { SpecialisedAlgorithm, SpecialisedDecision } from "./algorithm.ts";

/**
 * Sets with removals, whole reads and timeouts. Only the next whole read shows whether an operation without a
 * response took effect, so a search would try all their subsets. Instead, each element's own history says
 * which ones are needed, and when. The whole history is then searched without any open question.
 *
 * A linearization that this finds is one of the real history. A failure proves nothing.
 */
export const setWithTimeouts: SpecialisedAlgorithm = {
  name: "set, timeouts by element",
  source: "P-compositionality: Horn & Kroening, FORTE 2015",
  decide,
};

/** A search may expand this many configurations for each operation. */
const expansionsPerOperation = 50;

/** `index` is its position in the real history. */
type Numbered = TimedOperation & { readonly index: number };

function decide(
  operations: readonly TimedOperation[],
  initial: Json,
  deadline: number = Infinity,
): SpecialisedDecision | undefined {
  const hasTimeouts = operations.some((each) => isChange(each) && !isAnswered(each));
  if (!hasTimeouts || !operations.some(({ f }) => f === "read")) return undefined;
  const all = operations.map((operation, index) => ({ ...operation, index }));
  const reads = all
    .filter((each) => each.f === "read" && isAnswered(each) && Array.isArray(each.result))
    .map((read) => ({ read, elements: new Set((read.result as readonly Json[]).map(identityOf)) }));
  const byElement = Map.groupBy(
    all.filter(({ f }) => f !== "read"),
    ({ argument }) => identityOf(argument),
  );

  const settled = all.filter(isAnswered);
  for (const [element, own] of byElement) {
    if (own.every((each) => isAnswered(each) || !isChange(each))) continue;
    const { argument } = own[0]!;
    const lookups = reads.map(({ read, elements }) => ({
      ...read,
      f: "contains",
      argument,
      result: elements.has(element),
    }));
    const first = (initial as readonly Json[]).filter((value) => identityOf(value) === element);
    const order = search([...own, ...lookups], first, deadline);
    if (order === undefined) return undefined;
    settled.push(...timeoutsIn(order));
  }
  const order = search(settled, initial as readonly Json[], deadline);
  return order && { verdict: "holds", order: order.map(({ index }) => index) };
}

function isChange({ f }: TimedOperation): boolean {
  return f === "add" || f === "remove";
}

/** The unanswered operations of an order, each in a short interval directly after those before it. */
function timeoutsIn(order: readonly Numbered[]): readonly Numbered[] {
  let [lastCall, lastReturn] = [rankBeforeAll, rankBeforeAll];
  return order.flatMap((operation) => {
    lastCall = Math.max(lastCall, operation.call);
    lastReturn = Math.max(lastReturn, isAnswered(operation) ? operation.return : lastCall + 0.5);
    return isAnswered(operation) ? [] : [{ ...operation, call: lastCall, return: lastReturn + 0.25 }];
  });
}

function search(
  operations: readonly Numbered[],
  initial: readonly Json[],
  deadline: number,
): readonly Numbered[] | undefined {
  const sorted = operations.toSorted((one, other) => one.call - other.call);
  const { problem, indexes } = buildProblem(sorted, setOfValues(initial));
  const strategy = new SearchStrategy(problem, new DepthFirstAgenda(), new Set());
  const result = strategy.run(expansionsPerOperation * (sorted.length + 1), { deadline, bytesMax: Infinity });
  if (result.outcome !== "found-goal") return undefined;
  return strategy.linearizationOf(result.goal).order.map((at) => sorted[indexes[at]!]!);
}
