import { describe, expect, test } from "vitest";
import type { Event, Json } from "../../../../model/index.ts";
import { expectDetails, type RowFindings } from "../../../testing/details.ts";
import { expectReadable } from "../../../testing/readable.ts";
import { describeTolerated } from "../../../verdicts/tolerances/index.ts";
import type { Verdict } from "../../../verdicts/verdict.ts";

/** Events without their indexes. One without a time comes 1 ns after the event before it. */
export type RecipeScript = readonly (Omit<Event, "index" | "time"> & { readonly time?: number })[];

/** An operation and its end. Only the process and the time also apply to the invocation. */
export function call(
  f: string,
  value: Json = null,
  result: Json = value,
  end: Partial<Event> = {},
): RecipeScript {
  const { process = "client-0", time } = end;
  return [
    { process, type: "invoke", f, value, ...(time === undefined ? {} : { time }) },
    { process, type: "ok", f, value: result, ...end },
  ];
}

/** The same operation with another end. */
export function ending(
  type: "fail" | "info" | "open",
  [invocation, completion]: RecipeScript,
  more: Partial<Event> = {},
): RecipeScript {
  return type === "open"
    ? [{ ...invocation!, process: "client-8" }]
    : [invocation!, { ...completion!, type, ...more }];
}

/** The first operation lasts while all the others happen. */
export function during(outer: RecipeScript, ...inner: readonly RecipeScript[]): RecipeScript {
  const [invocation, completion] = outer.map((event) => ({ ...event, process: "client-9" }));
  return [invocation!, ...inner.flat(), completion!];
}

export function numbered(lines: readonly RecipeScript[]): readonly Event[] {
  let time = -1;
  return lines.flat().map((event, index) => ({ ...event, index, time: (time = event.time ?? time + 1) }));
}

export type RecipeCheck = (events: readonly Event[]) => Verdict | readonly Verdict[];

/**
 * What is expected, and the history. Findings are written "check: kind events", with "?" if they are
 * undecided. If there are none, it is the number of cases that each verdict has examined: "ok 1,0". What they
 * have tolerated follows: "ok 1; missing members (1)".
 */
export type RecipeRow = readonly [what: string, expected: string, ...history: readonly RecipeScript[]];

/**
 * A check, the smallest history that breaks one rule, a neighbour that passes, and the rule's other edges.
 */
export type RecipeRule = readonly [RecipeCheck, RecipeRow, RecipeRow, ...RecipeRow[]];

/** Makes tests of each row. `table` names the file with the details of their findings. */
export function testRules(table: string, rules: { readonly [name: string]: RecipeRule }): void {
  test(`the findings of the ${table} have their details`, async () => {
    const found = Object.values(rules).flatMap(([check, ...rows]) =>
      rows.map(([what, , ...history]): RowFindings => [
        what,
        [check(numbered(history))].flat().flatMap(({ findings = [] }) => findings),
      ]),
    );
    await expectDetails(table, found);
  });

  describe.each(Object.entries(rules))("%s", (_, [check, ...rows]) => {
    test.for(rows)("%s", ([, expected, ...history]) => {
      const verdicts = [check(numbered(history))].flat();
      expectReadable(verdicts);
      const found = verdicts.flatMap(({ name, findings = [] }) =>
        findings.map(
          ({ kind, severity, events }) =>
            `${name}: ${kind}${severity === "undecided" ? "?" : ""} ${events.join()}`,
        ),
      );
      const passed = [
        `ok ${verdicts.map(({ coverage }) => coverage?.examined).join()}`,
        ...verdicts.flatMap(({ tolerated }) => (tolerated === undefined ? [] : describeTolerated(tolerated))),
      ];
      expect((found.length > 0 ? found : passed).join("; ")).toBe(expected);
    });

    test.for(rows)("%s: a run that is killed at any moment can be checked", ([, , ...history]) => {
      const events = numbered(history);
      for (const end of events.keys()) expectReadable([check(events.slice(0, end))].flat());
    });
  });
}
