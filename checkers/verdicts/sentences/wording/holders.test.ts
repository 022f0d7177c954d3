import { expect, test } from "vitest";
import { oneLeader } from "../../../../model/recipes/index.ts";
import { checkHolders } from "../../../histories/recipes/holders.ts";
import { numbered } from "../../../histories/recipes/testing/rows.ts";

/** Words are "second program event". The numbers in a verdict are data, and its wording is free. */
test.for<readonly [string, readonly number[], readonly string[]]>([
  ["in turn", [2], ["1 0 believes", "2 0 killed", "3 1 believes"]],
  ["while one is frozen", [2, 1, 1000], ["1 0 believes", "2 0 frozen", "5 1 believes", "6 1 killed"]],
  ["briefly", [3, 2, 2000], ["1 0 believes", "3 1 believes", "5 1 killed", "6 2 believes", "7 2 killed"]],
  ["too soon", [250, 4], ["1 0 believes", "1.25 1 believes"]],
  ["for long", [19, 4], ["1 0 believes", "3 1 believes", "20 1 killed", "21 2 believes", "22 0 killed"]],
])("programs that hold a role %s are reported with %j", ([, numbers, words]) => {
  const lines = ["0 0 program", ...words].map((word) => {
    const [second, program, f = ""] = word.split(" ");
    const value = { command: "MINE", sessionMs: 4000 };
    return { process: `program-${program}`, type: "info", f, value, time: Number(second) * 1e9 } as const;
  });
  const { detail } = checkHolders(numbered([lines]), oneLeader);
  expect(detail.match(/\b\d[\d.]*/g)?.map(Number)).toEqual(numbers);
});
