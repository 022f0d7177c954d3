import { expect, test } from "vitest";
import { ProgramClaim } from "./program-claim.ts";

const steps: Readonly<Record<string, (claim: ProgramClaim) => void>> = {
  true: (claim) => claim.report(true),
  false: (claim) => claim.report(false),
  release: (claim) => claim.release(),
  leave: (claim) => claim.beginLeaving(),
  respond: (claim) => claim.endLeaving(),
  gone: (claim) => claim.endWaiting(),
};
const [reported, silent] = ["true leave false respond", "true leave respond"];

test.each([
  ["a lock that is being released", "true release false true release", false],
  ["the first time that it leaves", "true leave", false],
  ["a program that reports when it steps down", `${reported} true leave`, true],
  ["the same, after its response", `${reported} ${silent}`, false],
  ["a program that reports only a lost connection", `${silent} ${reported} true leave`, false],
  ["a loss before it left", "true false leave respond true leave", false],
  ["a program that leads again while it leaves", "true leave false true respond", true],
  ["a silent program that stops waiting too late", `${silent} true gone`, false],
  ["the same, if it has reported only once", `${reported} ${silent} true gone`, false],
  ["a reporting program that leads after it stopped waiting", `${reported} true gone`, true],
])("%s (%s): the claim lasts: %s", (_, script, expected) => {
  const recorded: boolean[] = [];
  const claim = new ProgramClaim((isHeld) => recorded.push(isHeld));
  for (const step of script.split(" ")) steps[step]!(claim);
  expect([claim.isHeld, recorded.at(-1)]).toEqual([expected, expected]);
});
