import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { serverDefect, serverDefects } from "../../model/index.ts";
import { type SideResult, headlineOfSides } from "./headline.ts";
import { findingPage, findings, isFinding } from "./report.ts";
import { findReproduction } from "./reproductions.ts";
import { rowOf } from "./table.ts";

const rows = serverDefects.map((defect) => rowOf(defect)).filter(isFinding);

test.each(rows)("the page of $issue is up to date, and explains the defect", async ({ issue, confirmed }) => {
  expect(findings.map(({ id }) => id)).toContain(issue);
  await expect(findingPage(confirmed!.name), "run: npx vitest run harness/defects -u").toMatchFileSnapshot(
    `../../docs/findings/${issue}.md`,
  );
});

test("docs/findings has no file about an unconfirmed defect", () => {
  const files = readdirSync(new URL("../../docs/findings", import.meta.url));
  expect(rows.map(({ issue }) => `${issue}.md`)).toEqual(expect.arrayContaining(files));
});

test.each(findings)(
  "the finding $id is short, and explains its places without quoting Java",
  ({ id, narrative, places }) => {
    expect(serverDefect(id)?.id).toBe(id);
    expect(narrative.length).toBeLessThanOrEqual(10);
    expect(places.length).toBeGreaterThan(0);
    for (const { says } of places) expect(says).toMatch(/^[^\n;{}]+\.$/);
  },
);

const side = (on: string, shown: number, more: Partial<SideResult> = {}): SideResult => ({
  ...{ on, shown, runs: 1, unfinished: 0, isControl: false, ...more },
});

test.each([
  [[side("3.9.3", 1), side("3.9.4", 0)], "Reproduced on 3.9.3, not on 3.9.4."],
  [[side("3.9.3", 0), side("3.9.4", 0)], "Not reproduced on 3.9.3 or on 3.9.4."],
  [[side("3.9.3", 1), side("3.9.4", 0, { unfinished: 1 })], "Reproduced on 3.9.3, undecided on 3.9.4."],
  [
    [side("3.9.6", 1), side("3.9.6", 0, { isControl: true })],
    "Reproduced on 3.9.6, not without the step 'reset A'.",
  ],
  [[], "No run has ended."],
])("a headline claims only what the runs showed: %#", (sides, headline) => {
  expect(headlineOfSides(findReproduction("kept-ack"), sides)).toBe(headline);
});
