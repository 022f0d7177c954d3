import { spawnSync } from "node:child_process";
import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { packagePath } from "../../../clusters/index.ts";

function startAs(version: string) {
  const pretend = `data:text/javascript,Object.defineProperty(process.versions, "node", { value: "${version}" })`;
  const words = ["--import", pretend, packagePath("dist/harness/cli.js"), "--version"];
  const { status, stderr } = spawnSync(process.execPath, words, { encoding: "utf8" });
  return { status, stderr };
}

test("refuses in one line a Node that is older than package.json allows", () => {
  const { engines } = JSON.parse(readFileSync(packagePath("package.json"), "utf8"));
  const major = Number(engines.node.slice(">=".length));
  expect(startAs(`${major}.0.0`)).toEqual({ status: 0, stderr: "" });
  expect(startAs(`${major - 1}.9.0`)).toEqual({
    status: 70,
    stderr: `zabcheck: this is Node ${major - 1}.9.0 (install Node ${major} or later)\n`,
  });
});
