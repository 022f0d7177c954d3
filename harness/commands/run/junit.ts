import type { Verdict } from "../../../checkers/index.ts";
import { type JunitCase, describeRun, formatJunit, headlineOf } from "../../../results/text/index.ts";
import type { KnownDefects } from "../../io/terminal/known-defects.ts";
import type { RunResult } from "../../run/run-kind.ts";

/** A run as JUnit XML, with a test case for each check. It fails just where the exit code does. */
export function junitOfRun({ manifest, directory }: RunResult, knownDefects: KnownDefects): string {
  const { scenario, startedAt, endedAt, verdicts, command } = manifest;
  const context = [
    `report: ${directory}/report.html`,
    ...(command === null ? [] : [`reproduce: ${command}`]),
  ];
  const caseOf = ({ name, verdict, vacuous, detail }: Verdict, at: number): JunitCase => {
    // The checks share one run, so the first gets all its time.
    const base = {
      name,
      seconds: at > 0 ? 0 : (Date.parse(endedAt ?? startedAt) - Date.parse(startedAt)) / 1000,
    };
    if (verdict === "holds" && vacuous === true)
      return { ...base, result: "skipped", message: `not exercised: ${detail}` };
    if (verdict === "holds" || (verdict === "known-defect" && knownDefects === "report"))
      return { ...base, result: "passed", text: detail };
    const text = [detail, ...context].join("\n");
    return {
      ...base,
      result: verdict === "unknown" ? "error" : "failure",
      type: verdict,
      message: detail,
      text,
    };
  };
  const output = [headlineOf(verdicts), describeRun(manifest), ...context].join("\n");
  return formatJunit({
    name: `run ${scenario}`,
    startedAt,
    suites: new Map([[scenario, verdicts.map(caseOf)]]),
    output,
  });
}
