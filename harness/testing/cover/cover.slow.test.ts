import { assert, expect, test } from "vitest";
import { type CheckName, checkRows } from "../../../checkers/index.ts";
import {
  type CoverCases,
  type Trial,
  recipeCases,
  serverCases,
  zookeeperCases,
} from "../../../checkers/evidence/testing/cover/index.ts";
import { diskCases } from "./disks.ts";
import { runCases } from "./runs.ts";

const cases: CoverCases = { ...zookeeperCases, ...recipeCases, ...serverCases, ...diskCases, ...runCases };

/** With the detail, which explains a failure of the test. */
async function outcomeOf(name: string, trial: Trial, isCovered: boolean): Promise<string> {
  const found = [await trial(isCovered)].flat().find((verdict) => verdict.name === name);
  if (found === undefined) return "not checked";
  return `${found.vacuous === true ? "not exercised" : found.verdict}: ${found.detail}`;
}

test.for([...checkRows].map(([name, { cover }]) => [name as CheckName, cover] as const))(
  "%s needs %s",
  async ([name]) => {
    const given = cases[name];
    assert(
      given !== undefined,
      "each row of the table needs a case here, or in checkers/evidence/testing/cover",
    );
    const { verdict, trial } = typeof given === "function" ? { verdict: "holds", trial: given } : given;
    expect(await outcomeOf(name, trial, true)).toMatch(new RegExp(`^${verdict}:`));
    const lacking = verdict === "holds" ? /^(not exercised|not checked|unknown)/ : /^not (exercised|checked)/;
    expect(await outcomeOf(name, trial, false)).toMatch(lacking);
  },
);
