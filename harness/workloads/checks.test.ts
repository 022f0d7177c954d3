import { expect, test } from "vitest";

test("every verdict of every workload says what its property promises", async () => {
  const checks = Object.values(workloadChecks).flat();
  const verdicts = (await Promise.all(checks.map((check) => check.run([])))).flat();
  const without = verdicts.filter((verdict) => verdict.meaning === undefined);
  expect(without.map(({ name }) => name)).toEqual([]);
  expect(verdicts.length).toBeGreaterThan(50);
});
