import type { Verdict } from "./verdict.ts";

/** The findings and the coverage of a property that was checked in parts, such as key by key. */
export function combinedFindings(parts: readonly Verdict[]): Pick<Verdict, "findings" | "coverage"> {
  const sum = (field: "examined" | "skipped"): number =>
    parts.reduce((before, { coverage }) => before + (coverage?.[field] ?? 0), 0);
  return {
    findings: parts.flatMap(({ findings = [] }) => findings),
    coverage: { examined: sum("examined"), skipped: sum("skipped") },
  };
}
