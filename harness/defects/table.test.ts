import { readdirSync } from "node:fs";
import { expect, test } from "vitest";
import { type Impact, releases, serverDefect } from "../../model/index.ts";
import { defectsPage } from "./matrix.ts";
import { findReproduction, reproductions } from "./reproductions.ts";
import { releaseLines, upgradeLines } from "./table-text.ts";
import { type DefectRow, compareDefects, defectsOf } from "./table.ts";
import { readTrackRecord, recipeOf } from "./track-record.ts";

const issuesOf = (rows: readonly DefectRow[]): readonly string[] => rows.map(({ issue }) => issue);

test("docs/defects.md is up to date", async () => {
  await expect(defectsPage(), "run: npx vitest run harness/defects/table -u").toMatchFileSnapshot(
    "../../docs/defects.md",
  );
});

test("a release has the defects that came before it and were fixed after it", () => {
  expect(issuesOf(defectsOf("3.9.3"))).toContain("ZOOKEEPER-4925");
  for (const release of ["3.8.6", "3.9.2", "3.9.4"])
    expect(issuesOf(defectsOf(release))).not.toContain("ZOOKEEPER-4925");
  expect(issuesOf(defectsOf("3.4.14"))).toContain("ZOOKEEPER-3911");
});

test("an upgrade says what is gone, what is new and what remains", () => {
  const upgrade = compareDefects("3.8.4", "3.9.3");
  expect(issuesOf(upgrade.fixed)).toContain("ZOOKEEPER-4643");
  expect(issuesOf(upgrade.new)).toContain("ZOOKEEPER-4925");
  expect(issuesOf(upgrade.remaining)).toContain("ZOOKEEPER-1549");
  expect(upgrade.fixed.length + upgrade.remaining.length).toBe(defectsOf("3.8.4").length);
  expect(upgrade.new.length + upgrade.remaining.length).toBe(defectsOf("3.9.3").length);
});

test("a defect that has returned is new, and harmless behaviour is not counted", () => {
  expect(issuesOf(compareDefects("3.9.3", "3.9.6").new)).toContain("growing-snapshot");
  const rows = defectsOf("3.9.6").filter(({ issue }) => issue === "kept-ack" || issue === "leader-zxid");
  expect(releaseLines("3.9.6", rows).join("\n")).toMatch(
    /kept-ack.*Harmless.*leader-zxid.*has 1 reproduced/s,
  );
});

test("the tables fit in 100 columns, and no suspicion stands beside a measured row", () => {
  const tables = [
    releaseLines("3.4.10", defectsOf("3.4.10")),
    upgradeLines("3.4.10", "3.9.3", compareDefects("3.4.10", "3.9.3")),
  ];
  const rows = [...defectsOf("3.4.10"), ...defectsOf("3.9.3")];
  for (const lines of tables) {
    expect(lines.filter((line) => line.length > 100)).toEqual([]);
    const first = lines.findIndex((line) => line.startsWith("Unconfirmed"));
    for (const [at, line] of lines.entries()) {
      const row = rows.find(({ issue }) => line.startsWith(`  ${issue} `));
      expect(row === undefined || row.isConfirmed === at < first, line).toBe(true);
    }
  }
});

/**
 * A run has not had this impact unless it violated one of these checks. Milder impacts break no guarantee
 * that a check could name.
 */
const checksOf: { readonly [impact in Impact]?: readonly string[] } = {
  "lost writes": ["acknowledged-on-disk", "acknowledged-writes"],
  "dirty reads": ["acknowledged-writes", "reads-from-snapshot"],
  "replicas diverge": [
    "final-agreement",
    "digests",
    "restores",
    "prefixes-agree",
    "nothing-kept",
    "nothing-missing",
  ],
  "reordered writes": ["client-order", "request-order"],
  "zombie session": ["progress"],
  "missed watch events": ["watches", "watch-events"],
};

const allRows = new Map(releases.flatMap(defectsOf).map((row) => [JSON.stringify(row), row]));

test.each([...allRows.values()].filter(({ isConfirmed }) => isConfirmed))(
  "the row of $issue claims no more than its stored measurement",
  ({ issue, impact, confirmed }) => {
    const { name, on, shown, runs } = confirmed!;
    const { defect, reproduction } = findReproduction(name);
    const all = readTrackRecord(name).series;
    const series = all.filter(
      (each) =>
        each.on === on && !each.isControl && !each.patch && each.recipe === recipeOf(reproduction, false),
    );
    expect(defect).toBe(serverDefect(issue));
    expect(shown).toBeGreaterThan(0);
    expect(shown).toBe(series.reduce((sum, each) => sum + each.shown, 0));
    expect(runs).toBe(series.reduce((sum, each) => sum + each.runs, 0));
    // The same check reports a lost write that was never acknowledged.
    if (impact === "lost writes" && series.some((each) => each.broke !== undefined))
      expect(readTrackRecord(name).excerpt?.symptom.join(" ")).toContain("acknowledged");
    // A symptom that also appears without the decisive step is not the defect's own.
    expect(
      all.filter((each) => each.isControl && each.recipe === recipeOf(reproduction, true) && each.shown > 0),
    ).toEqual([]);
    for (const broke of series.flatMap((each) => (each.shown > 0 && each.broke ? [each.broke] : [])))
      expect(
        checksOf[impact]?.some((check) => broke.includes(check)) ?? true,
        `${impact}: ${broke.join()}`,
      ).toBe(true);
  },
);

test("every file of the track record belongs to a reproduction", () => {
  const files = readdirSync(new URL("track-record", import.meta.url));
  expect(reproductions.map(({ name }) => `${name}.json`)).toEqual(expect.arrayContaining(files));
});
