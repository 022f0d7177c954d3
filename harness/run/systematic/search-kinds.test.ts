import { expect, test } from "vitest";
import { isCopyFault, parseProgramStep } from "../../schedules/program-steps.ts";
import { kindsOfFailure } from "./search-kinds.ts";

function kindsOf(faults: readonly string[], scenario = "one", symptom = "stuck"): readonly string[] {
  return kindsOfFailure(
    { scenario, faults: faults.map((text) => parseProgramStep(text)!).filter(isCopyFault) },
    symptom,
  );
}

test.each([
  ["lose create reply 1 of c0", "lose create reply 2 of c1", true],
  ["lose create reply 1 of c0", "lose getChildren reply 1 of c0", false],
  ["lose create reply 1 of c0", "delay create reply 1 of c0", false],
  ["expire c0", "expire at exists request 1 of c1", true],
  ["silence c0 beyond the session", "silence at watch event 1 of c1 beyond the session", true],
  ["silence c0 beyond the session", "silence c0 within the session", false],
])("failures after '%s' and after '%s' are of one kind: %s", (one, other, isSame) => {
  expect(kindsOf([one])[0] === kindsOf([other], "another")[0]).toBe(isSame);
});

test("the symptom separates kinds, and without a fault so does the scenario", () => {
  expect(kindsOf(["expire c0"], "one", "two-holders")).not.toEqual(kindsOf(["expire c0"]));
  expect(kindsOf([], "another")).not.toEqual(kindsOf([]));
});

test("a pair counts by its second fault, and is nothing new if one of its faults fails alone", () => {
  const [own, ...simpler] = kindsOf(["disconnect c0", "expire c0"]);
  expect(simpler).toEqual([...kindsOf(["disconnect c0"]), ...kindsOf(["expire c0"])]);
  expect(simpler).not.toContain(own);
  expect(kindsOf(["lose create reply 1 of c0", "expire c0"])[0]).toBe(own);
});
