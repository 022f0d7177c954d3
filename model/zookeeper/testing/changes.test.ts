import { expect, test } from "vitest";
import { compareReleases, includesChange, releaseBefore, releases } from "../../releases.ts";
import { codeOf, modelledDefects, oldestVouchedFor } from "../code.ts";
import { sources } from "../sources.ts";
import { auditedMethods, auditedReleases, fixChanges, flagChanges, gaps, otherChanges } from "./changes.ts";

test("every release that the model offers is audited", () => {
  expect(auditedReleases).toEqual(releases);
});

test("every method that an action links to is audited", () => {
  const audited = Object.entries(auditedMethods).flatMap(([name, methods]) =>
    methods.map((method) => `${name}.${method}`),
  );
  const linked = Object.values(sources)
    .flat()
    .filter(({ url }) => url?.includes(".java"));
  expect(linked).not.toEqual([]);
  expect(linked.filter(({ title }) => !audited.includes(title))).toEqual([]);
});

test("the audit and the model have the same released fixes, in the same releases", () => {
  const audited = fixChanges.flatMap(({ fixes, firsts }) => fixes.map((id) => [id, firsts]));
  const released = modelledDefects.filter(({ fixedIn }) => fixedIn.length > 0);
  expect(Object.fromEntries(audited)).toEqual(
    Object.fromEntries(released.map(({ id, fixedIn }) => [id, fixedIn])),
  );
});

test("a flag changes in the release that the audit names", () => {
  for (const { flag, firsts } of flagChanges)
    for (const first of firsts)
      expect(codeOf(first)[flag], `${flag} in ${first}`).toBe(!codeOf(releaseBefore(first)!)[flag]);
});

test("a gap is not a defect that the model has", () => {
  const ids = new Set(modelledDefects.map(({ id }) => id));
  expect(gaps.filter(({ issue }) => ids.has(`ZOOKEEPER-${issue}`))).toEqual([]);
});

test("no release that is vouched for comes before the change of a gap in its line", () => {
  const vouched = releases.filter((release) => compareReleases(release, oldestVouchedFor) >= 0);
  // Only the release 3.5.10 has the change of ZOOKEEPER-3459.
  for (const { issue, firsts } of gaps.filter((gap) => gap.issue !== 3459))
    expect(
      vouched.filter((release) => !includesChange(release, firsts)),
      String(issue),
    ).toEqual([]);
});

test("a change begins in an audited release, or with the line 3.5", () => {
  const firsts = [...gaps, ...otherChanges].flatMap((change) => change.firsts);
  expect(firsts.filter((first) => first !== "3.5.0" && !auditedReleases.includes(first))).toEqual([]);
});
