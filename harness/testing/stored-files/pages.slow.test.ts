import { execFileSync } from "node:child_process";
import { mkdirSync, readdirSync, readlinkSync, rmSync } from "node:fs";
import { join } from "node:path";
import { describe, expect } from "vitest";
import { pageTests } from "../../../results/page/testing/index.ts";

/* The page reads the stored files by itself, so it migrates them in the browser. */
describe.each(["65e72814", "23ab3c34", "23f93f1b", "1.2.0"])("the page shows what %s stored", (commit) => {
  const { store, served, test } = pageTests();

  function unpacked(scenario: string): string {
    const archive = join(import.meta.dirname, `${commit}.tar.gz`);
    mkdirSync(store, { recursive: true });
    rmSync(join(store, scenario), { recursive: true, force: true });
    execFileSync("tar", [
      "-xzf",
      archive,
      "-C",
      store,
      "--strip-components=2",
      `./zabcheck-results/${scenario}`,
    ]);
    return `${scenario}/${readlinkSync(join(store, scenario, "latest"))}`;
  }

  test("a night, with its failures", () =>
    served({ hash: `#/nightly/${unpacked("nightly-small")}` }, async (seen) => {
      expect(await seen.text("lost write")).toContain("NotSolved");
    }));

  test("a night that was killed, from its journal", async () => {
    const id = unpacked("nightly-small");
    rmSync(join(store, id, "summary.json"));
    await served({ hash: `#/nightly/${id}` }, async (seen) => {
      expect(await seen.text("lost write")).toContain("NotSolved");
    });
  });

  test("a violated run, with its incident", async () => {
    unpacked("register");
    const violated = readdirSync(join(store, "register")).toSorted()[1]!;
    await served({ hash: `#/run/register/${violated}` }, async (seen) => {
      expect(await seen.text(/lost write/i)).not.toMatch(/wrong version in responses/i);
    });
  });

  test("an exploration, with its path", () =>
    served({ hash: `#/exploration/${unpacked("explore-zab")}` }, async (seen) => {
      expect(await seen.text("Agreement")).toContain("half-quorum");
    }));
});
