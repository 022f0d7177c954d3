import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test, vi } from "vitest";
import { Journal, readJournal } from "./journal.ts";

test("a line that a full disk has torn does not take the next one with it", () => {
  const folder = fs.mkdtempSync(join(tmpdir(), "zabcheck-journal-"));
  onTestFinished(() => fs.rmSync(folder, { recursive: true }));
  const path = join(folder, "journal.jsonl");
  const journal = new Journal(path);
  const line = { event: "started", at: new Date(0).toISOString(), job: "a" } as const;
  const append = vi.spyOn(fs, "appendFileSync").mockImplementationOnce((file, text) => {
    fs.writeFileSync(file, String(text).slice(0, 10));
    throw new Error("ENOSPC");
  });
  syncBuiltinESMExports();
  onTestFinished(() => {
    append.mockRestore();
    syncBuiltinESMExports();
  });

  expect(() => journal.write(line)).toThrow("ENOSPC");
  journal.write(line);
  journal.close();
  expect([...readJournal(path).starts]).toEqual([["a", 1]]);
});
