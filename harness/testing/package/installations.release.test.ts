import { join } from "node:path";
import { expect, test } from "vitest";
import { startProcess } from "../../../results/testing/index.ts";

const installations = join(import.meta.dirname, "../../../.ci/installations");

test.each(["tarball", "git", "global-command"])("an installation as %s runs a nightly plan", async (way) => {
  const { code, stdout, stderr } = await startProcess(installations, [way]).ended;
  expect(code, stdout + stderr).toBe(0);
});
