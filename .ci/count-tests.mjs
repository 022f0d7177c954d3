/**
 * count-tests.mjs REPORT FAILURES [SERIES]
 *
 * Prints "passed failed" of a JSON report of vitest. A skipped test counts as failed, unless it is allowed below or its tag
 * leaves it to another series. A file without a failed test that failed all the same counts as one. It also lists the fast
 * files that took too long.
 * It appends two lines for each failure to the file FAILURES.
 */
import { appendFileSync, readFileSync } from "node:fs";
import { stripVTControlCharacters } from "node:util";

const allowedSkips = [
  {
    file: "checkers/histories/linearizability/recorded.test.ts",
    applies: process.env.ZABCHECK_HISTORIES === "none",
    reason: "ZABCHECK_HISTORIES names no folder with the histories of Porcupine and Knossos",
  },
];

/** This fails nothing, because a busy machine makes any file slow. The rule tables are exempt. */
const fastFileMsMax = 2000;

const messageLengthMax = 600;

function noteFailure(file, title, message) {
  // The ordinary user's copy of the checkout is in another folder.
  const path = /\/((?:model|checkers|clusters|results|harness)\/.*)/.exec(file)?.[1] ?? file;
  const words = stripVTControlCharacters(message)
    .replaceAll(/^ +at .*$/gm, "")
    .trim()
    .replaceAll(/\s*\n\s*/g, " | ");
  const lines = `FAILED: ${path}: ${title.replaceAll(/\s+/g, " ")}\n  ${words.slice(0, messageLengthMax)}\n`;
  appendFileSync(process.argv[3], lines);
}

const report = JSON.parse(readFileSync(process.argv[2], "utf8"));
let passed = 0;
let failed = 0;
const left = [];
const seriesOf = ({ tags }) => tags.find((tag) => tag !== process.argv[4]);
for (const { name, status, message, startTime, endTime, assertionResults: tests } of report.testResults) {
  const ms = endTime - startTime;
  if (ms > fastFileMsMax && !/(?:\.slow|\.docker|\.release|\/rules)\.test\.ts$/.test(name))
    console.error(`${(ms / 1000).toFixed(1)} s is too long for npm test; name it .slow: ${name}`);

  const failures = tests.filter((test) => test.status === "failed");
  passed += tests.filter((test) => test.status === "passed").length;
  failed += failures.length;
  for (const test of failures) noteFailure(name, test.fullName, test.failureMessages?.[0] ?? "");
  if (status === "failed" && failures.length === 0) {
    failed++;
    noteFailure(name, "outside its tests", message || "a hook of a group has failed");
  }

  const notRun = tests.filter((test) => test.status !== "passed" && test.status !== "failed");
  left.push(...notRun.flatMap((test) => seriesOf(test) ?? []));
  const skipped = notRun.filter((test) => seriesOf(test) === undefined);
  if (skipped.length === 0) continue;
  const allowed = allowedSkips.find(({ file, applies }) => applies && name.endsWith(file));
  if (allowed === undefined) {
    failed += skipped.length;
    for (const test of skipped) console.error(`unexpected skip: ${name}: ${test.fullName}`);
    noteFailure(name, skipped[0].fullName, `skipped tests in this file: ${skipped.length}`);
  } else console.error(`${skipped.length} tests of ${allowed.file} were skipped: ${allowed.reason}`);
}
for (const [series, { length }] of Map.groupBy(left, String))
  console.error(`${length} tests are left to test:${series}`);
console.log(`${passed} ${failed}`);
