import { readFileSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { analyzeServerLogs, diagnose, outcomeOf, readServerLines } from "../../../checkers/index.ts";
import { serverDefect, serverDefects } from "../../../model/index.ts";

const folder = join(import.meta.dirname, "testing/exceptions");
const files = readdirSync(folder).filter((file) => file.endsWith(".txt"));
const idOf = (file: string): string => file.slice(0, file.indexOf("."));
const linesOf = (file: string): readonly string[] => readFileSync(join(folder, file), "utf8").split("\n");

test("each record with an experiment has a log with helpful messages, and one without", () => {
  const ids = new Set(serverDefects.filter(({ experiment }) => experiment).map(({ id }) => id));
  for (const java of ["java25", "java11"])
    expect(new Set(files.filter((file) => file.includes(java)).map(idOf))).toEqual(ids);
});

test.for(files)("diagnose names the record of %s", async (file) => {
  const id = idOf(file);
  const log = await readServerLines(linesOf(file), { server: "s1" });
  const { checks, causes, observed } = diagnose([{ name: "s1", log }]);
  const named = (texts: readonly string[]): readonly string[] =>
    texts.flatMap((text) => serverDefect(text.split(":")[0]!)?.id ?? []);
  expect([outcomeOf(checks), named(causes), named(observed)]).toEqual(
    serverDefect(id)!.harmless === undefined ? ["known-defect", [id], []] : ["holds", [], [id]],
  );
});

test.for(files)("a run tolerates %s", async (file) => {
  const options = { server: "s1", isQuiet: () => false, explains: () => true };
  const verdict = analyzeServerLogs([(await readServerLines(linesOf(file), options))!]);
  expect(verdict).toMatchObject({ verdict: "holds", tolerated: { [`exceptions of ${idOf(file)}`]: 1 } });
});
