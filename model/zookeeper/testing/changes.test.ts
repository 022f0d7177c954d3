import { expect, test } from "vitest";
import { includesChange, releaseBefore, releases } from "../../releases.ts";
import { codeOf, isVouchedFor, modelledDefects } from "../code.ts";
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

test.each([false, true])(
  "a release is vouched for exactly if no gap applies to it (rounds: %s)",
  (withRounds) => {
    for (const release of releases) {
      const applies = { rounds: withRounds, "3.4": codeOf(release).is34, always: true };
      const open = gaps.filter(
        ({ firsts, onlyWith }) => applies[onlyWith ?? "always"] && !includesChange(release, firsts),
      );
      expect(isVouchedFor(release, withRounds), release).toBe(open.length === 0);
    }
  },
);

test("only 3.5.10 reads its disk again if a SNAP ends between NEWLEADER and UPTODATE", () => {
  expect(releases.filter((release) => codeOf(release).keepsSyncMode)).toEqual(["3.5.10"]);
});

test("a change begins in an audited release, or with the line 3.5", () => {
  const firsts = [...gaps, ...otherChanges].flatMap((change) => change.firsts);
  expect(firsts.filter((first) => first !== "3.5.0" && !auditedReleases.includes(first))).toEqual([]);
});
