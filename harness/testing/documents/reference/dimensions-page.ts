import type { Dimension } from "../../../run/dimensions/dimension.ts";
import { dimensions } from "../../../run/dimensions/index.ts";
import { faultStyles } from "../../../run/dimensions/styles.ts";
import { formatDuration } from "../../../io/terminal/command-line.ts";

const percent = (share: number): string => `${Math.round(100 * share)} %`;

/** The text of docs/reference/dimensions.md. */
export function dimensionsPage(): string {
  const styles = Object.entries(faultStyles).map(
    ([name, { summary, share, timeMs }]) =>
      `| ${name} | ${percent(share)} | ${formatDuration(timeMs)} | ${summary} |`,
  );
  const rows = dimensions.map(
    (each) => `| \`${each.name}\` | ${percent(each.share)} | ${each.summary} | ${conditionsOf(each)} |`,
  );
  return `# Dimensions

A dimension is one way in which a run on real servers differs from the plain one. With \`--vary\`, the seed chooses the faults, the workload and
the dimensions. \`--dimensions\` names them instead. See [random settings](../builds.md#random-settings).

| faults | share of runs | time | |
|---|---|---|---|
${styles.join("\n")}

The share of a dimension counts only the runs that it fits. A seed chooses at most two heavy ones, and one beside failpoints or a given upgrade.

| dimension | share | | fits |
|---|---|---|---|
${rows.join("\n")}
`;
}

function conditionsOf({
  since,
  workloads,
  needs,
  shareWith = {},
  excludes = [],
  isQuiet,
  isHeavy,
  check,
  notDrawnWith,
}: Dimension): string {
  const others = [...new Set(excludes)].filter((name) => name !== "none");
  const conditions = [
    isHeavy === true && "heavy",
    since !== undefined && `from ${since}`,
    workloads !== undefined && `only in ${workloads.join(", ")}`,
    needs !== undefined && `with ${needs.join(", ")}`,
    ...Object.entries(shareWith).map(([faults, share]) => `${percent(share)} with ${faults}`),
    isQuiet === true && "without faults",
    excludes.includes("none") && "with faults",
    others.length > 0 && `not with ${others.join(", ")}`,
    notDrawnWith !== undefined &&
      `not drawn with ${notDrawnWith.map((name) => (name === "none" ? "`--faults none`" : name)).join(", ")}`,
    check !== undefined && `decided by the check ${check}`,
  ];
  return conditions.filter((condition) => condition !== false).join("; ");
}
