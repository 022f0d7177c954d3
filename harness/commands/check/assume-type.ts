import {
  PairedHistory,
  isAcceptedBy,
  readingsOf,
} from "../../../checkers/histories/linearizability/index.ts";
import { namedChecks } from "../../../checkers/histories/recipes/index.ts";
import type { Outcome } from "../../../checkers/index.ts";
import { AmbiguousHistory, InputError } from "../../../model/errors.ts";
import { type EventTable, bystanders } from "../../../model/history/index.ts";
import type { SequentialSpecification } from "../../../model/index.ts";
import { lockFunction, namedSpecifications } from "../../../model/sequential/data-types/index.ts";
import type { CheckFlags } from "./flags.ts";
import type { HistoryFile } from "./history-file.ts";
import { historyTypes } from "./history-types.ts";

/**
 * Checks a history that names no type as each type that accepts all its operations. If they agree, the result
 * of the first counts. Otherwise, or if there is none, throws InputError.
 */
export async function checkAsAssumedType<Result extends { readonly verdict: Outcome }>(
  input: HistoryFile,
  flags: CheckFlags,
  checkAs: (type: string) => Promise<Result>,
): Promise<Result & { readonly assumedType: string }> {
  const accepting = acceptingTypes(input, flags);
  const results = new Map<string, Result>();
  let refusal: InputError | undefined;
  for (const { name, isAssumed, weakerThan = [] } of historyTypes) {
    if (!accepting.has(name) || isAssumed === false) continue;
    if (weakerThan.some((stricter) => results.get(stricter)?.verdict === "holds")) continue;
    try {
      results.set(name, await checkAs(name));
    } catch (error) {
      // An option such as --initial can rule a type out.
      if (!(error instanceof InputError) || error instanceof AmbiguousHistory) throw error;
      refusal ??= error;
    }
  }

  const [first] = results;
  if (first === undefined) throw refusal ?? noTypeError(input);
  const [assumedType, result] = first;
  if ([...results.values()].every(({ verdict }) => verdict === result.verdict))
    return { ...result, assumedType };
  const list = [...results].map(([name, { verdict }]) => `${name} (${verdict})`).join(", ");
  throw new InputError(`${input.file}: the verdict depends on the type: ${list}`, "choose one with --as");
}

function acceptingTypes({ history, loaded }: HistoryFile, flags: CheckFlags): ReadonlySet<string> {
  const paired = new PairedHistory(history.table, (event) => loaded!.locate(event));
  const functions = functionsIn(history.table);
  const accepts = (specification: SequentialSpecification<unknown>): boolean => {
    // Most types lack the very first function, which spares reading the history for them.
    const [first] = paired.invocations;
    const isLock = first !== undefined && lockFunction(history.table.functionAt(first)) !== undefined;
    if (first !== undefined && isLock !== (specification.forms?.isLock === true)) return false;
    try {
      return isAcceptedBy(paired, specification, readingsOf(paired, specification.forms, flags.reading)[0]!);
    } catch (error) {
      if (error instanceof InputError) return false;
      throw error;
    }
  };
  // A semaphore needs some number of permits, and accepts the same operations with each.
  const objects = namedSpecifications.filter((type) =>
    accepts(type.make(type.initial !== undefined && type.initial.assumed === undefined ? 1 : undefined)),
  );
  const recipes = namedChecks.filter((recipe) => functions.every((f) => recipe.covers(f)));
  return new Set([...objects, ...recipes].map(({ name }) => name));
}

function functionsIn(table: EventTable): readonly string[] {
  const functions = new Set<string>();
  for (let position = 0; position < table.length; position++)
    if (table.typeAt(position) === "invoke" && !bystanders.has(table.processAt(position)))
      functions.add(table.functionAt(position));
  return [...functions];
}

const shownFunctionsMax = 8;

function noTypeError({ file, history }: HistoryFile): InputError {
  const shown = functionsIn(history.table).slice(0, shownFunctionsMax);
  return new InputError(
    `${file}: no type accepts all its operations (${shown.map((f) => JSON.stringify(f)).join(", ")})`,
    "name the nearest one with --as to see what it refuses; zabcheck check --help-all lists them",
  );
}
