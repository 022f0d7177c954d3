import type { ComponentChild } from "preact";
import { useEffect, useState } from "preact/hooks";
import type { Verdict } from "../../../../checkers/verdict.ts";
import { kinds } from "../../../columns/operation-table.ts";
import { withoutEffect } from "../../../schemas/run-evidence.ts";
import type { RunManifest } from "../../../store/manifest.ts";
import { count, duration } from "../../common/format.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { outcomeOf } from "../timeline/lanes.ts";
import { lengthText } from "../timeline/time-window.ts";

/** The four figures that an operator asks for first. A dash means that the run did not measure one. */
export function Figures({
  verdicts,
  manifest,
  history,
}: {
  readonly verdicts: readonly Verdict[];
  readonly manifest: RunManifest | undefined;
  readonly history: History | undefined;
}): ComponentChild {
  const [latencies, setLatencies] = useState<Float64Array>();
  // After the first picture, because it sorts every operation.
  useEffect(() => setLatencies(history && latenciesOf(history)), [history]);
  const quantile = (share: number): string =>
    lengthText(latencies![Math.ceil(share * latencies!.length) - 1]!);
  const hasLatencies = latencies !== undefined && latencies.length > 0;
  const { lost, checked = 0 } = lossesIn(verdicts);
  const evidence = manifest?.evidence;
  const gap = evidence?.longestOutage;
  const applied = evidence?.faults.filter(({ outcome }) => outcome === "applied");
  const idle = evidence === undefined ? 0 : withoutEffect(evidence).length;
  const families = [
    ...new Set(applied?.map(({ family, label }) => (family === "step" ? label.split(" ")[0] : family))),
  ];
  return (
    <dl class="figures">
      <Figure name="Lost writes" value={lost === undefined ? undefined : count(lost)} isBad={(lost ?? 0) > 0}>
        {lost === undefined ? "not counted" : `acknowledged: ${count(checked)}`}
      </Figure>
      <Figure name="Longest outage" value={gap && duration(gap.ms)}>
        {gap === undefined
          ? "not measured"
          : `without writes, from ${(gap.fromMs / 1000).toFixed(1)}\u00a0s on`}
      </Figure>
      <Figure name="Faults" value={applied && count(applied.length)}>
        {applied === undefined
          ? "not known"
          : idle > 0
            ? `without a visible effect: ${idle}`
            : families.length > 4
              ? `of ${families.length} kinds`
              : families.join(", ") || "none was applied"}
      </Figure>
      <Figure name="Latency, p99" value={hasLatencies ? quantile(0.99) : undefined}>
        {hasLatencies ? `median ${quantile(0.5)}` : "no responses"}
      </Figure>
    </dl>
  );
}

/** By the clients' reads. If a workload has no such check, by the servers' disks. */
function lossesIn(verdicts: readonly Verdict[]): { readonly lost?: number; readonly checked?: number } {
  const checked = verdicts.filter(({ verdict, vacuous }) => verdict !== "unknown" && vacuous !== true);
  const counts = ["acknowledged-writes", "acknowledged-on-disk", "disks"]
    .map((check) => checked.find(({ name }) => name === check)?.counts)
    .find((each) => each !== undefined);
  if (counts === undefined) return {};
  return { lost: counts["violations"] ?? 0, checked: counts["checked"] ?? counts["acknowledged"] ?? 0 };
}

function Figure({
  name,
  value = "–",
  isBad = false,
  children,
}: {
  readonly name: string;
  readonly value: string | undefined;
  readonly isBad?: boolean;
  readonly children: string;
}): ComponentChild {
  return (
    <div class={isBad ? "bad" : ""}>
      <dt>{name}</dt>
      <dd>
        <b>{value}</b> <Data text={children} max={80} />
      </dd>
    </div>
  );
}

/** Of the successful requests, ascending, in ns. What a client does above znodes, such as holding a lock, is no request. */
function latenciesOf({
  operations: { count: rows, kind, start, end, process, f },
  processes,
  functions,
}: History): Float64Array {
  const isOk = kinds.map((each) => outcomeOf(each) === "ok");
  const isNumbered = Array.from({ length: processes.length }, (_, number) =>
    /^\d+$/.test(processes.at(number)),
  );
  const hasRequests = isNumbered.includes(true);
  const latencies = new Float64Array(rows);
  let filled = 0;
  for (let row = 0; row < rows; row++) {
    // A ping is recorded only with its reply, so it has no latency.
    if (functions.at(f[row]!) === "ping") continue;
    if (isOk[kind[row]!] && (isNumbered[process[row]!] || !hasRequests))
      latencies[filled++] = end[row]! - start[row]!;
  }
  return latencies.subarray(0, filled).sort();
}
