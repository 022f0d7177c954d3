import { expect } from "vitest";
import { type Finding, formatZxid, isRecord } from "../../model/index.ts";

/** The findings of one row of a table. */
export type RowFindings = readonly [row: string, findings: readonly Finding[]];

/**
 * Compares the details of a table's findings with `testing/details/NAME.txt` beside the test. `vitest -u`
 * writes it. An ordinary snapshot would not do, because the mutation runner repeats a test.
 */
export async function expectDetails(name: string, rows: readonly RowFindings[]): Promise<void> {
  const blocks = rows
    .filter(([, findings]) => findings.length > 0)
    .map(([row, findings]) => {
      const lines = new Set(findings.map(({ kind, details }) => `${kind} ${compact(details)}\n`));
      return `== ${row}\n${[...lines].join("")}`;
    });
  await expect(blocks.join("")).toMatchFileSnapshot(`testing/details/${name}.txt`);
}

function compact(value: unknown, name: string = ""): string {
  if (name === "zxid" && Number.isInteger(value) && Number(value) > 0) return formatZxid(Number(value));
  if (Array.isArray(value)) return `[${value.map((each) => compact(each)).join(" ")}]`;
  if (!isRecord(value)) return JSON.stringify(value);
  const fields = Object.entries(value).filter(([, field]) => field !== undefined);
  return `{${fields.map(([key, field]) => `${key}=${compact(field, key)}`).join(" ")}}`;
}
