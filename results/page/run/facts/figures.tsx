import type { ComponentChild } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import { hasNamedNodes } from "../../../store/application.ts";
import type { Verdict } from "../../../../checkers/verdicts/verdict.ts";
import { kinds } from "../../../columns/operation-table.ts";
import { type RunEvidence, withoutEffect } from "../../../schemas/run-evidence.ts";
import type { RunManifest } from "../../../store/manifest.ts";
import { formatCount, duration } from "../../common/format.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { countSessions, namesOfWorkers } from "../timeline/groups.ts";
import { outcomeOf } from "../timeline/lanes.ts";
import { lengthText } from "../timeline/time-window.ts";
import { type LossCounts, lossesIn } from "./losses.ts";

/** The figures that an operator asks for first. A figure that was not measured is left out. */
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
  // This sorts every operation. As an effect, it does not delay the first picture.
  useEffect(() => setLatencies(history && latenciesOf(history)), [history]);
  const losses = lossesIn(verdicts);
  const evidence = manifest?.evidence;
  // A node that is cut off waits for its write too, which says nothing about the servers.
  const outage = manifest !== undefined && hasNamedNodes(manifest.spec) ? undefined : evidence?.longestOutage;
  // If the clients were not zabcheck's own workers, their sessions are the only way to count them.
  const isTraffic = history !== undefined && namesOfWorkers(manifest) === undefined;
  const sessions = useMemo(() => (isTraffic ? countSessions(history) : 0), [history, isTraffic]);

  return (
    <dl class="figures">
      {sessions === 0 ? null : (
        <Figure name="Sessions" value={formatCount(sessions)}>
          with requests
        </Figure>
      )}
      {losses === undefined ? null : <LossFigure losses={losses} />}
      {outage === undefined ? null : (
        <Figure
          name="Longest outage"
          value={duration(outage.ms)}
        >{`without writes, from ${(outage.fromMs / 1000).toFixed(1)}\u00a0s on`}</Figure>
      )}
      {evidence === undefined ? null : <FaultFigure evidence={evidence} />}
      {latencies === undefined ? null : <LatencyFigure latencies={latencies} />}
    </dl>
  );
}

function LatencyFigure({ latencies }: { readonly latencies: Float64Array }): ComponentChild {
  if (latencies.length === 0) return null;
  // The nearest rank: the smallest latency that at least this share of the requests does not exceed.
  const quantile = (share: number): string => lengthText(latencies[Math.ceil(share * latencies.length) - 1]!);
  return <Figure name="Latency, p99" value={quantile(0.99)}>{`median ${quantile(0.5)}`}</Figure>;
}

const namedFamiliesMax = 4;

function FaultFigure({ evidence }: { readonly evidence: RunEvidence }): ComponentChild {
  const injected = evidence.faults.filter(({ outcome }) => outcome === "applied");
  const ineffective = withoutEffect(evidence).length;
  // All steps of a schedule have the family "step". Their labels begin with what they do: "kill s1".
  const families = new Set(
    injected.map(({ family, label }) => (family === "step" ? label.split(" ")[0] : family)),
  );
  const summary =
    families.size > namedFamiliesMax ? `injected, of ${families.size} kinds` : [...families].join(", ");
  return (
    <Figure name="Faults" value={formatCount(injected.length)}>
      {ineffective > 0 ? `without a visible effect: ${ineffective}` : summary || "none was injected"}
    </Figure>
  );
}

function LossFigure({ losses }: { readonly losses: LossCounts }): ComponentChild {
  const { acknowledged, lost, missing } = losses;
  const total =
    acknowledged === undefined ? "acknowledged or read" : `of ${formatCount(acknowledged)} acknowledged`;
  return (
    <Figure name="Lost writes" value={formatCount(lost)} isBad={lost + missing > 0}>
      {missing === 0 ? total : `${total}; ${formatCount(missing)} missing on some servers`}
    </Figure>
  );
}

function Figure({
  name,
  value,
  isBad = false,
  children,
}: {
  readonly name: string;
  readonly value: string;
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

/**
 * The latencies of successful requests, ascending, in ns. Processes with numbers send requests. Those with
 * names perform the operations of a recipe, which count only in a history without requests.
 */
function latenciesOf({
  operations: { count: rows, kind, start, end, process, f },
  processes,
  functions,
}: History): Float64Array {
  // The columns hold numbers that stand for kinds and names. These two tables are indexed by those numbers.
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
    const isOfRecipe = !isNumbered[process[row]!];
    if (isOfRecipe && hasRequests) continue;
    if (isOk[kind[row]!]) latencies[filled++] = end[row]! - start[row]!;
  }
  // Unlike an ordinary array, a typed array sorts by value.
  return latencies.subarray(0, filled).sort();
}
