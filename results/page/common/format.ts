export { formatCount } from "../../../model/plural.ts";
export { duration } from "../../text/run-words.ts";

/** "2026-01-01 12:00:00 UTC"; "" stays "". */
export function moment(iso: string): string {
  return iso.replace("T", " ").replace(/(\.\d+)?Z$/, " UTC");
}

/** "512 B", "3.4 MB": a size for people, in units of 1,000. */
export function size(bytes: number): string {
  const units = ["B", "kB", "MB", "GB", "TB"];
  let value = bytes;
  let unit = 0;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${unit === 0 || value >= 100 ? Math.round(value) : value.toFixed(1)} ${units[unit]}`;
}
