/* For tests of what comes after the reading of a history. They use its likeliest one. */
import {
  type Event,
  EventTable,
  type SequentialSpecification,
  specificationNamed,
} from "../../../../model/index.ts";
import type { LinearizabilityOptions } from "../linearizable.ts";
import { PairedHistory, type TimedOperation } from "../operations.ts";
import { linearizableInParallel } from "../parallel.ts";
import { readAs, readingsOf } from "../readings/index.ts";
import type { LinearizabilityVerdict } from "../verdicts.ts";

/** The operations of a history of one object, as the algorithms get them. */
export function operationsAsRead(
  events: readonly Event[],
  specification: SequentialSpecification<unknown>,
): readonly TimedOperation[] {
  const history = new PairedHistory(EventTable.of(events));
  const { forms = {} } = specification;
  const read = readAs(history, forms, readingsOf(history, forms, { key: "none" })[0]!);
  const operations = Array.from(read.objects[0]!.invocations, (position) => read.operationAt(position));
  return specification.interpret?.(operations) ?? operations;
}

export function inParallel(
  events: readonly Event[],
  named: Parameters<typeof linearizableInParallel>[3],
  options: LinearizabilityOptions = {},
): Promise<LinearizabilityVerdict> {
  const history = new PairedHistory(EventTable.of(events));
  const specification = specificationNamed(named.name, named.initial);
  const [reading] = readingsOf(history, specification.forms, {});
  return linearizableInParallel(history, specification, reading!, named, options);
}
