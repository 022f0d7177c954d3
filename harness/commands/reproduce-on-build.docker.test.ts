import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { connectEngine, imageOfRelease } from "../../clusters/index.ts";
import { dockerForTests } from "../../clusters/testing/index.ts";
import { pageTests } from "../../results/page/testing/index.ts";
import { main } from "../main.ts";
import { catchPrinted, stdout } from "../testing/printed.ts";

catchPrinted();
const { served, store, hasBrowser } = pageTests();
const docker = await dockerForTests();

describe.skipIf(docker.reason !== undefined)(docker.title("reproduce on a user's build"), () => {
  const reproduce = (...words: readonly string[]): Promise<number> =>
    main(["reproduce", "truncated-commit", ...words, "--results", store]);

  test(
    "finds the defect in an image, and tells Git that the fix comes later",
    { tags: "release" },
    async () => {
      const image = await imageOfRelease(await connectEngine(), "3.9.6", () => {});
      expect(await reproduce("--image", image, "--bisect", "fix", "--json")).toBe(0);
      expect(JSON.parse(stdout)).toMatchObject({
        defects: [{ presence: "present" }],
        checks: [{ verdict: "violated", causedBy: "truncated-commit" }],
      });
      if (!hasBrowser) return;
      await served({}, async ({ page, text, flaws }) => {
        await page.locator(".results a", { hasText: "reproduc" }).first().click();
        expect(await text("What a fix must do")).toContain("truncated-commit");
        expect(await flaws("#defect li")).toEqual([]);
      });
    },
  );

  test("has Git skip a commit whose build is missing", async () => {
    const missing = ["--distribution", join(store, "missing")];
    expect(await reproduce(...missing)).toBe(64);
    expect(await reproduce(...missing, "--bisect", "defect")).toBe(125);
  });
});
