import { expect, test } from "vitest";
import { defectsOf, defectsPage } from "./table.ts";

test("docs/defects.md is up to date", async () => {
  await expect(defectsPage(), "run: npx vitest run harness/defects/table -u").toMatchFileSnapshot(
    "../../docs/defects.md",
  );
});

test("a release has the defects that came before it and were fixed after it", () => {
  const issuesOf = (release: string): readonly string[] => defectsOf(release).map(({ issue }) => issue);
  expect(issuesOf("3.9.3")).toContain("ZOOKEEPER-4925");
  for (const release of ["3.8.6", "3.9.2", "3.9.4"])
    expect(issuesOf(release)).not.toContain("ZOOKEEPER-4925");
  expect(issuesOf("3.4.14")).toContain("ZOOKEEPER-3911");
});
