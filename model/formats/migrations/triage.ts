/* Entries of a triage file as 1.0.0 first had them: `findings` in place of `incident`, and `repair`. */
import { type Json, isRecord } from "../../json.ts";
import { type Migration, itemsOf, renaming, stringsOf } from "./edit.ts";
import { titleOfName } from "./titles.ts";

/** An entry with `findings` becomes one for each incident that they name. */
export const migrateTriage: Migration = (content, { note }) =>
  Array.isArray(content) ? itemsOf(content).flatMap((entry) => migrateEntry(entry, note)) : content;

function migrateEntry(entry: Json, note: (sentence: string) => void): readonly Json[] {
  if (!isRecord(entry) || "incident" in entry) return [entry];
  const { findings, ...scope } = entry;
  const names = stringsOf(findings);
  if (names.length === 0 || names.length < itemsOf(findings).length)
    return [renaming({ repair: "patch" })(entry)];

  const titles = [...new Set(names.flatMap((name) => titleOfName(name) ?? []))];
  const untranslated = names.filter((name) => titleOfName(name) === undefined);
  if (untranslated.length > 0) {
    const accepted = titles.length === 0 ? "nothing" : `only ${titles.map((each) => `"${each}"`).join(", ")}`;
    note(
      'replace "findings" with the "incident" that is offered beside each failure. ' +
        `No title follows from ${untranslated.join(", ")}, so it accepts ${accepted}`,
    );
  }
  return titles.map((incident) => ({ incident, ...scope }));
}
