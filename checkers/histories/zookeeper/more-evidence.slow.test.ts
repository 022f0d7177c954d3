import { join } from "node:path";
import { expect, test } from "vitest";
import type { Finding } from "../../../model/index.ts";
import { type Outcome, type Verdict, worst } from "../../verdicts/verdict.ts";
import { checkZookeeper, type ZookeeperOptions } from "./check.ts";
import { checkByLog } from "./testing/scripts/check-by-log.ts";
import { historyFrom, readRules } from "./testing/scripts/rule-tables.ts";

/*
 * More evidence never gives a milder verdict. Each row of the rule tables has a fault. It is checked as a
 * capture, as a whole history, and with the servers' log and settings, as a run does.
 */

const rows = readRules(join(import.meta.dirname, "testing/rules")).filter(
  ({ steps, findings }) => findings.length > 0 && !steps.some((step) => step.startsWith("unseen ")),
);

const mildestFirst: readonly Outcome[] = ["holds", "unknown", "violated"];

/** A capture doubts whether an unseen ACL has hidden an event. A whole history can tell. */
const counts = ({ severity, details }: Finding): boolean =>
  severity !== "warning" && details?.["doubt"] !== "unseen-acl";

test.for(rows)("$name", ({ steps, options }) => {
  const history = historyFrom(steps, options);
  const outcomeOf = (verdicts: readonly Verdict[]): Outcome =>
    worst(
      verdicts.filter(({ findings }) => findings!.some((each) => counts(each))).map(({ verdict }) => verdict),
    );
  const without = (evidence: ZookeeperOptions): Outcome =>
    outcomeOf(checkZookeeper(history.events, evidence));
  const { release, releases } = options.fields;
  const outcomes = [
    without({ partial: { hasOneClock: true, reportsSuspicions: true } }),
    without({}),
    outcomeOf(checkByLog(history, { plain: [], fields: JSON.parse(JSON.stringify({ release, releases })) })),
  ];
  expect(outcomes, steps.join("\n")).toEqual(
    outcomes.toSorted((a, b) => mildestFirst.indexOf(a) - mildestFirst.indexOf(b)),
  );
});
