import type { ComponentChild } from "preact";
import { groupByCause } from "../../../../checkers/same-cause.ts";
import type { Verdict } from "../../../../checkers/verdict.ts";
import type { RunManifest } from "../../../store/manifest.ts";
import { workSentence } from "../../../text/run-words.ts";
import { Data } from "../../common/text.tsx";

/** In three lines: what a run did, what it tested, and what it did not test. `facts` are a history's notes if it has no run. */
export function Tested({
  verdicts,
  facts,
}: {
  readonly verdicts: readonly Verdict[];
  readonly facts: RunManifest | readonly string[] | undefined;
}): ComponentChild {
  const { untested } = groupByCause(verdicts);
  const those = (outcome: string): string =>
    verdicts
      .filter((each) => each.verdict === outcome && !untested.includes(each))
      // It only says that the run has tested something.
      .filter(({ name, verdict }) => name !== "run-coverage" || verdict !== "holds")
      .map(({ name }) => name)
      .join(", ");
  const manifest = facts !== undefined && "spec" in facts ? facts : undefined;
  const hasNoFaults = manifest?.evidence?.faults.every(({ outcome }) => outcome !== "applied") === true;
  const lacking = [
    ...untested.map(({ name }) => name),
    ...(hasNoFaults ? ["any fault"] : []),
    ...(manifest?.cluster.kind === "embedded" ? ["real servers"] : []),
  ];
  const lines = [
    [
      "What ran",
      facts !== undefined && !("spec" in facts)
        ? facts.join(" ")
        : manifest?.outcome
          ? workSentence(manifest)
          : "",
    ],
    ["Violated", those("violated")],
    ["Tested, and holds", those("holds")],
    ["Known defect", those("known-defect")],
    ["Undecided", those("unknown")],
    [
      "Not tested",
      `${lacking.length === 0 ? "" : `${lacking.join(", ")}. `}The verdicts are about this one history.`,
    ],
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
