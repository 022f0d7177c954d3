import { causeTable } from "./cause-table.ts";
import { eventTable, refusalTable } from "./event-table.ts";
import { piecesOf } from "./table.ts";
import { connectionTable, meaningTable, occasionTable } from "./warning-table.ts";

/** A message of ZooKeeper in the tables. `strings` is its fixed text, as `piecesOf` splits it. */
export interface KnownMessage {
  readonly template: string;
  readonly strings: readonly (readonly string[])[];
}

/** What a release's jars must have for the tables to understand its logs. */
export function knownMessages(): readonly KnownMessage[] {
  const tables = [eventTable, refusalTable, causeTable, occasionTable, connectionTable, meaningTable];
  const templates = tables.flatMap(({ patterns }) => patterns.filter((each) => typeof each === "string"));
  return [...new Set(templates)].map((template) => ({ template, strings: piecesOf(template) }));
}
