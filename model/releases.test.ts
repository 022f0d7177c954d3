import { expect, test } from "vitest";
import { defaultRelease, knownRelease, previousRelease, releaseBefore } from "./releases.ts";

test.each([
  ["3.9.3", "3.9.3"],
  ["3.9.99", previousRelease],
  ["3.11.0-SNAPSHOT", defaultRelease],
  ["3.8.99", "3.8.7"],
  ["3.5.3-beta", "3.5.3"],
  ["3.4.2", undefined],
  ["3.3.6", undefined],
  ["3.9", undefined],
])("%s is treated like %s", (release, known) => {
  expect(knownRelease(release)).toBe(known);
});

test.each([
  ["3.9.5", "3.9.4"],
  ["3.9.0", "3.8.7"],
  ["3.9.5-acme1", "3.9.4"],
  ["3.99.0-SNAPSHOT", defaultRelease],
  ["3.4.10", undefined],
])("an upgrade to %s starts on %s", (release, before) => {
  expect(releaseBefore(release)).toBe(before);
});
