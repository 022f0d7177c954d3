import { expect, test } from "vitest";
import { answerAbout } from "./stop-answer.ts";

const diagnosisOf = (ids: Record<string, number>) => ({
  overview: Object.entries(ids).map(([name, id]) => ({ name, id })),
  stopping: { servers: Object.keys(ids).map((name) => ({ name, canStop: "yes" })), members: [] },
});

test("a number must not be the name of one server and the myid of another", () => {
  expect(() => answerAbout("1", diagnosisOf({ 0: 1, 1: 2, 2: 3 }))).toThrow("the myid of 0");
  expect(answerAbout("1", diagnosisOf({ 1: 1, 2: 2, 3: 3 })).outcome).toBe("holds");
});
