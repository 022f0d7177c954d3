import { isRecord } from "../../model/json.ts";
import { formatZxid } from "../../model/zxid.ts";

/** Lists under these names have no order. */
const sets: ReadonlySet<string> = new Set(["children", "ephemerals", "paths", "identities"]);
const shownCharactersMax = 120;

/**
 * The first place at which two values differ: "stat.version 4; expected 3". Undefined if `found` has everything that
 * `expected` has.
 */
export function differenceOf(expected: unknown, found: unknown, place: string = ""): string | undefined {
  if (expected === found || expected === undefined) return undefined;
  const name = place.slice(place.lastIndexOf(".") + 1);
  if (Array.isArray(expected) && Array.isArray(found)) {
    if (sets.has(name)) return differenceOfSets(expected.map(show), found.map(show), place);
    if (expected.length !== found.length) return `${found.length} ${place}; expected ${expected.length}`;
  } else if (!isRecord(expected) || !isRecord(found)) {
    const each = (value: unknown): string =>
      name.endsWith("zxid") && typeof value === "number" ? formatZxid(value) : shortened(show(value));
    return found === undefined ? `no ${place}` : `${place} ${each(found)}; expected ${each(expected)}`;
  }
  for (const [key, value] of Object.entries(expected)) {
    const other = (found as Readonly<Record<string, unknown>>)[key];
    const difference =
      value === other ? undefined : differenceOf(value, other, place === "" ? key : `${place}.${key}`);
    if (difference !== undefined) return difference;
  }
  return undefined;
}

function differenceOfSets(
  expected: readonly string[],
  found: readonly string[],
  place: string,
): string | undefined {
  const [wanted, given] = [new Set(expected), new Set(found)];
  const missing = expected.find((each) => !given.has(each));
  if (missing !== undefined) return `${place} without ${missing}`;
  const extra = found.find((each) => !wanted.has(each));
  if (extra !== undefined) return `${place} with ${extra}, which is not among them`;
  return found.length > expected.length ? `${place} with a duplicate` : undefined;
}

function show(value: unknown): string {
  return JSON.stringify(value);
}

function shortened(text: string): string {
  return text.length <= shownCharactersMax ? text : `${text.slice(0, shownCharactersMax)}…`;
}
