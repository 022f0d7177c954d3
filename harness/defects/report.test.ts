import { readFileSync, readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { serverDefect, serverDefects } from "../../model/index.ts";
import { type SideResult, headlineOfSides } from "./headline.ts";
import { findingOf } from "./findings.ts";
import { experimentPage, findingPage, isFinding, reportOf } from "./report.ts";
import { findReproduction, reproductions } from "./reproductions.ts";
import { rowOf } from "./table.ts";

const pages = readdirSync(new URL("../../docs/findings", import.meta.url)).map((file) =>
  file.replace(".md", ""),
);
const findings = pages.map((id) => findingOf(id)!);

test.each(pages)("the page of %s is up to date, and its defect is confirmed or has a test", async (id) => {
  const defect = serverDefect(id)!;
  const { experiment } = defect;
  const page = experiment ? experimentPage(defect, experiment) : findingPage(rowOf(defect).confirmed!.name);
  await expect(page, "run: npx vitest run harness/defects -u").toMatchFileSnapshot(
    `../../docs/findings/${id}.md`,
  );
});

test("each open defect that no issue describes has a page", () => {
  const rows = serverDefects.map((defect) => rowOf(defect)).filter(isFinding);
  expect(pages).toEqual(expect.arrayContaining(rows.map(({ issue }) => issue)));
});

test("each experiment of a record has its test, and only a measurement makes a record harmless", () => {
  const folder = new URL("exceptions/", import.meta.url);
  const tests = readdirSync(folder).map((file) => readFileSync(new URL(file, folder), "utf8"));
  for (const { id } of serverDefects.filter(({ experiment }) => experiment !== undefined))
    expect(tests.join(), id).toMatch(new RegExp(`"${id}[: ]`));
  const unmeasured = serverDefects.filter(
    (each) => each.experiment === undefined && !rowOf(each).isConfirmed,
  );
  expect(unmeasured.filter(({ harmless }) => harmless !== undefined).map(({ id }) => id)).toEqual([]);
});

test("each reproduction gets a report, also if its defect has no page", () => {
  const seen = { headline: "seen", command: "zabcheck reproduce", measured: [] };
  const explained = reproductions.map((each) => reportOf(each, seen)).filter(({ finding }) => finding);
  expect(new Set(explained.map(({ id }) => id))).toEqual(
    new Set(pages.filter((id) => serverDefect(id)!.experiment === undefined)),
  );
  expect(explained.length).toBeLessThan(reproductions.length);
});

test("reproduce runs on the release that the README names", () => {
  const rows = [...readFileSync("README.md", "utf8").matchAll(/\| ZooKeeper (\S+) +\|.*\| `(\S+)` +\|/g)];
  expect(rows.length).toBeGreaterThan(0);
  for (const [, release, name] of rows)
    expect(findReproduction(name!).reproduction.affected[0]).toBe(release);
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
