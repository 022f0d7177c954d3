/**
 * Prints "passed failed" of a JSON report of vitest. A skipped test counts as failed, unless it is allowed below. A file
 * without a failed test that failed all the same counts as one. It also lists the fast files that took too long.
 */
import { readFileSync } from "node:fs";

const allowedSkips = [
  {
    file: "checkers/histories/linearizability/recorded.test.ts",
    applies: process.env.ZABCHECK_HISTORIES === "none",
    reason: "ZABCHECK_HISTORIES names no folder with the histories of Porcupine and Knossos",
  },
];

/** This fails nothing, because a busy machine makes any file slow. The rule tables are exempt. */
const fastFileMsMax = 2000;

const report = JSON.parse(readFileSync(process.argv[2], "utf8"));
let passed = 0;
let failed = 0;
for (const { name, status, startTime, endTime, assertionResults: tests } of report.testResults) {
  const ms = endTime - startTime;
  if (ms > fastFileMsMax && !/(?:\.slow|\.docker|\.large|\/rules)\.test\.ts$/.test(name))
    console.error(`${(ms / 1000).toFixed(1)} s is too long for npm test; name it .slow: ${name}`);

  const failures = tests.filter((test) => test.status === "failed").length;
  passed += tests.filter((test) => test.status === "passed").length;
  failed += status === "failed" && failures === 0 ? 1 : failures;

  const skipped = tests.filter((test) => test.status !== "passed" && test.status !== "failed");
  if (skipped.length === 0) continue;
  const allowed = allowedSkips.find(({ file, applies }) => applies && name.endsWith(file));
  if (allowed === undefined) {
    failed += skipped.length;
    for (const test of skipped) console.error(`unexpected skip: ${name}: ${test.fullName}`);
  } else console.error(`${skipped.length} tests of ${allowed.file} were skipped: ${allowed.reason}`);
}
console.log(`${passed} ${failed}`);
