import { expect, test } from "vitest";

import { findCheckers } from "./checks.ts";
import { allWorkloads, loadWorkload, workloadNames } from "./index.ts";
import { prepareWorkload } from "./prepare.ts";

test.each(workloadNames)(
  "%s has its name, a summary, defaults for its options, and checks of its own",
  async (name) => {
    const workload = await loadWorkload(name);
    expect(workload).toMatchObject({ name, summary: expect.any(String) });
    prepareWorkload(workload, {});
    expect(() => prepareWorkload(workload, { nonsense: "1" })).toThrow("nonsense");
    expect(findCheckers(workload, []).checks.length).toBeGreaterThan(0);
  },
);

test("every verdict of every workload says what its property guarantees", async () => {
  const checks = (await allWorkloads()).flatMap((workload) => [
    ...(workload.checks ?? []),
    ...(workload.programs ? [workload.programs.check] : []),
  ]);
  const verdicts = (await Promise.all(checks.map((check) => Promise.resolve(check.run([]))))).flat();
  expect(verdicts.filter(({ meaning }) => meaning === undefined).map(({ name }) => name)).toEqual([]);
  expect(verdicts.length).toBeGreaterThan(40);
});
