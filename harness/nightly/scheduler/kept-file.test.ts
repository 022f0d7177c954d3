import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { job } from "../testing/jobs.ts";
import { withKeptFile } from "./kept-file.ts";

test("a job among peers finds the episodes that the last one on its release has kept", async () => {
  const lasting = mkdtempSync(join(tmpdir(), "zabcheck-episodes-"));
  onTestFinished(() => rmSync(lasting, { recursive: true }));
  const night = (release: string, episodes: string): Promise<string | undefined> => {
    const results = mkdtempSync(join(lasting, "job-"));
    const file = join(results, "episodes.json");
    return withKeptFile(
      job("a", ["--cluster", "peers", "--release", release]),
      { results, lasting },
      async () => {
        const found = existsSync(file) ? readFileSync(file, "utf8") : undefined;
        writeFileSync(file, episodes);
        return found;
      },
    );
  };
  expect(await night("3.9.5", "first")).toBeUndefined();
  expect(await night("3.8.7", "other")).toBeUndefined();
  expect(await night("3.9.5", "second")).toBe("first");
  expect(await night("3.9.5", "third")).toBe("second");
});
