import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { largeTest } from "../../model/testing/index.ts";
import { connectEngine, imageOfRelease } from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stdout } from "../testing/printed.ts";

catchPrinted();
const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("reproduce on a user's build"), () => {
  const results = mkdtempSync(join(tmpdir(), "zabcheck-reproduce-"));
  afterAll(() => rmSync(results, { recursive: true, force: true }));
  const reproduce = (...words: readonly string[]): Promise<number> =>
    main(["reproduce", "truncated-commit", ...words, "--results", results]);

  largeTest("finds the defect in an image, and tells Git that the fix comes later", async () => {
    const image = await imageOfRelease(await connectEngine(), "3.9.6", () => {});
    expect(await reproduce("--image", image, "--bisect", "fix", "--json")).toBe(0);
    expect(JSON.parse(stdout)).toMatchObject({
      defects: [{ presence: "present" }],
      checks: [{ verdict: "violated", causedBy: "truncated-commit" }],
    });
  });

  test("has Git skip a commit whose build is missing", async () => {
    const missing = ["--distribution", join(results, "missing")];
    expect(await reproduce(...missing)).toBe(64);
    expect(await reproduce(...missing, "--bisect", "defect")).toBe(125);
  });
});
