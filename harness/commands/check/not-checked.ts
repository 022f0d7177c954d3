import { bystanders, type EventTable } from "../../../model/history/index.ts";
import { plural } from "../../../model/plural.ts";

/** How many times each operation that no check covers was invoked, by name. */
export function countUnchecked(
  table: EventTable,
  isChecked: (f: string) => boolean,
): ReadonlyMap<string, number> {
  const counts = new Map<string, number>();
  const unchecked = new Set(table.functions.filter((f) => !isChecked(f) && f !== "ping"));
  if (unchecked.size === 0) return counts;
  for (let position = 0; position < table.length; position++) {
    const f = table.functionAt(position);
    if (table.typeAt(position) !== "invoke" || !unchecked.has(f) || bystanders.has(table.processAt(position)))
      continue;
    counts.set(f, (counts.get(f) ?? 0) + 1);
  }
  return counts;
}

/** "a.jsonl: 3 operations were not checked: getEphemerals (2), whoAmI (1)" */
export function notChecked(file: string, counts: ReadonlyMap<string, number>): readonly string[] {
  if (counts.size === 0) return [];
  const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const names = [...counts].map(([f, count]) => `${f} (${String(count)})`).join(", ");
  return [
    `${file}: ${total === 1 ? "1 operation was" : `${String(total)} operations were`} not checked: ${names}`,
  ];
}

const shownErrorLengthMax = 60;

/** Such errors weaken a pass, so the user must hear of them. */
export function unknownErrors(file: string, counts: ReadonlyMap<string, number>): readonly string[] {
  const [example] = counts.keys();
  if (example === undefined) return [];
  const total = [...counts.values()].reduce((sum, count) => sum + count, 0);
  const shown = example.slice(0, shownErrorLengthMax);
  return [
    `${file}: the outcome of ${plural(total, "failed request")} counts as unknown, because the error is none of ZooKeeper's, such as ${shown}`,
  ];
}
