import { getProperties } from "properties-file";
import { InputError, messageOf } from "./errors.ts";

/** The settings in a zoo.cfg or a dynamic configuration. ZooKeeper reads them as Java properties, and trims them. Throws InputError. */
export function parseZooCfg(text: string): ReadonlyMap<string, string> {
  try {
    return new Map(Object.entries(getProperties(text)).map(([name, value]) => [name.trim(), value.trim()]));
  } catch (error) {
    throw new InputError(
      `a zoo.cfg is not valid: ${messageOf(error)}`,
      "a backslash must be written twice, as Java demands",
      error,
    );
  }
}

/**
 * The same as a server's own file gives them: the values are not trimmed, and a byte order mark is part of
 * the first line. Undefined if an escape is malformed.
 */
export function javaProperties(text: string): ReadonlyMap<string, string> | undefined {
  try {
    // The library would drop the mark.
    return new Map(Object.entries(getProperties(text.replace(/^\uFEFF/, "\\uFEFF"))));
  } catch {
    return undefined;
  }
}

/** String.trim, which leaves the blanks of Unicode, such as a no-break space. */
export function javaTrim(text: string): string {
  const characters = text.split("");
  const isKept = (character: string): boolean => character > " ";
  return text.slice(Math.max(0, characters.findIndex(isKept)), characters.findLastIndex(isKept) + 1);
}
