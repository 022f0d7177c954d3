import type { ComponentChild } from "preact";
import { groupByCause } from "../../../../checkers/same-cause.ts";
import type { Verdict } from "../../../../checkers/verdict.ts";
import type { RunManifest } from "../../../store/manifest.ts";
import { workSentence } from "../../../text/run-words.ts";
import { Data } from "../../common/text.tsx";

/**
 * What a run did, what it tested, and what it did not test. `facts` are a history's notes if it has no run.
 */
export function Tested({
  verdicts,
  facts,
}: {
  readonly verdicts: readonly Verdict[];
  readonly facts: RunManifest | readonly string[] | undefined;
}): ComponentChild {
  const { untested } = groupByCause(verdicts);
  const namesWith = (outcome: string): string =>
    verdicts
      .filter((verdict) => verdict.verdict === outcome && !untested.includes(verdict))
      // This check only says that the run has tested something.
      .filter(({ name, verdict }) => name !== "run-coverage" || verdict !== "holds")
      .map(({ name }) => name)
      .join(", ");
  const manifest = facts !== undefined && "spec" in facts ? facts : undefined;
  const hasNoFaults = manifest?.evidence?.faults.every(({ outcome }) => outcome !== "applied") === true;
  const notExercised = untested.map(({ name }) => name);
  if (hasNoFaults) notExercised.push("faults");
  if (manifest?.cluster.kind === "embedded") notExercised.push("real servers");

  const lines = [
    ["What ran", describeWork(facts)],
    ["Violated", namesWith("violated")],
    ["Holds in this history", namesWith("holds")],
    ["Known defect", namesWith("known-defect")],
    ["Inconclusive", namesWith("unknown")],
    ["Not exercised", notExercised.join(", ")],
  ] as const;
  return (
    <dl class="tested">
      {lines.map(([title, text]) =>
        text === "" ? null : (
          <div key={title}>
            <dt>{title}</dt>
            <dd>
              <Data text={text} max={1000} isSentence />
            </dd>
          </div>
        ),
      )}
    </dl>
  );
}

function describeWork(facts: RunManifest | readonly string[] | undefined): string {
  if (facts === undefined) return "";
  if (!("spec" in facts)) return facts.join(" ");
  return facts.outcome === null ? "" : workSentence(facts);
}
