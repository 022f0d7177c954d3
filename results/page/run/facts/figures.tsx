import type { ComponentChild } from "preact";
import { useEffect, useMemo, useState } from "preact/hooks";
import type { Verdict } from "../../../../checkers/verdicts/verdict.ts";
import { formatCount } from "../../../../model/plural.ts";
import { kinds } from "../history/operations.ts";
import type { RunManifest } from "../../../store/manifest.ts";
import { type HeadFigure, headFigures } from "../../../text/run-figures.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { countSessions, namesOfWorkers } from "../timeline/groups.ts";
import { outcomeOf } from "../timeline/lanes.ts";
import { lengthText } from "../history/scale.ts";

/** The figures of a run, and two that only its history has: the sessions and the latency. */
export function Figures({
  verdicts,
  manifest,
  history,
}: {
  readonly verdicts: readonly Verdict[];
  readonly manifest: RunManifest | undefined;
  readonly history: History | undefined;
}): ComponentChild {
  const [latency, setLatency] = useState<HeadFigure>();
  // This sorts every operation. As an effect, it does not delay the first picture.
  useEffect(() => setLatency(history && latencyFigure(history)), [history]);
  // If the clients were not zabcheck's own workers, their sessions are the only way to count them.
  const isTraffic = history !== undefined && namesOfWorkers(manifest) === undefined;
  const sessions = useMemo(() => (isTraffic ? sessionFigure(history) : undefined), [history, isTraffic]);
  const figures = [sessions, ...headFigures(verdicts, manifest), latency].filter(
    (each) => each !== undefined,
  );
  if (figures.length === 0) return null;
  return (
    <dl class="figures">
      {figures.map(({ name, value, note, isBad }) => (
        <div key={name} class={isBad === true ? "bad" : ""}>
          <dt>{name}</dt>
          <dd>
            <b>{value}</b> <Data text={note} max={160} />
          </dd>
        </div>
      ))}
    </dl>
  );
}

function sessionFigure(history: History): HeadFigure | undefined {
  const count = countSessions(history);
  return count === 0 ? undefined : { name: "Sessions", value: formatCount(count), note: "with requests" };
}

function latencyFigure(history: History): HeadFigure | undefined {
  if (!history.scale.hasClock) return undefined;
  const latencies = latenciesOf(history);
  if (latencies.length === 0) return undefined;
  // The nearest rank: the smallest latency that at least this share of the requests does not exceed.
  const quantile = (share: number): string => lengthText(latencies[Math.ceil(share * latencies.length) - 1]!);
  return { name: "Latency, p99", value: quantile(0.99), note: `median ${quantile(0.5)}` };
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
    if (functions.at(f(row)) === "ping") continue;
    const isOfRecipe = !isNumbered[process(row)];
    if (isOfRecipe && hasRequests) continue;
    if (isOk[kind(row)]) latencies[filled++] = end(row) - start(row);
  }
  // Unlike an ordinary array, a typed array sorts by value.
  return latencies.subarray(0, filled).sort();
}
