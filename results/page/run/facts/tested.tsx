import type { ComponentChild } from "preact";
import { type Verdict, isUntested } from "../../../../checkers/verdicts/verdict.ts";
import type { RunManifest } from "../../../store/manifest.ts";
import { describePassedSearch, describeSkipped, workSentence } from "../../../text/run-words.ts";
import { Data } from "../../common/text.tsx";

interface TestedProps {
  readonly verdicts: readonly Verdict[];
  /** Undefined for a history that was checked without a run. */
  readonly manifest: RunManifest | undefined;
  /** Sentences about a history without a run. */
  readonly notes: readonly string[];
}

/** What a run did, what it tested, and what it did not test. */
export function Tested({ verdicts, manifest, notes }: TestedProps): ComponentChild {
  const untested = verdicts.filter(isUntested);
  const namesWith = (outcome: string): string =>
    verdicts
      .filter((verdict) => verdict.verdict === outcome && !untested.includes(verdict))
      .map(({ name }) => name)
      .join(", ");
  const hasNoFaults = manifest?.evidence?.faults.every(({ outcome }) => outcome !== "applied") === true;
  const notExercised = untested.map(({ name }) => name);
  if (hasNoFaults) notExercised.push("faults");
  if (manifest?.cluster.kind === "embedded") notExercised.push("real servers");

  const lines = [
    ["What ran", manifest === undefined ? notes.join(" ") : describeWork(manifest)],
    ["Violated", namesWith("violated")],
    ["Holds in this history", namesWith("holds")],
    ["Known defect", namesWith("known-defect")],
    ["Inconclusive", namesWith("unknown")],
    ["Not exercised", notExercised.join(", ")],
    ["Skipped", manifest === undefined ? "" : describeSkipped(manifest).join(" ")],
    ["Warnings", manifest?.warnings?.join("; ") ?? ""],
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

/** A run without an outcome has not been checked, and gets no sentence. */
function describeWork(manifest: RunManifest): string {
  const { outcome, search } = manifest;
  if (outcome === null) return "";
  const ofSearch = search === undefined || outcome === "violated" ? [] : describePassedSearch(search);
  return [...ofSearch, workSentence(manifest)].join(" ");
}
