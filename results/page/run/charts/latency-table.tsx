import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { formatCount } from "../../common/format.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { kinds } from "../history/operations.ts";
import { type OperationEnding, outcomeOf, outcomes } from "../timeline/lanes.ts";
import { quantiles } from "./rates.ts";

/** Exact latencies of the whole run by operation. */
export function LatencyTable({ history }: { readonly history: History }): ComponentChild {
  if (history.operations.count === 0) return null;
  return (
    <section>
      <h2>Latency by operation</h2>
      <Table history={history} />
    </section>
  );
}

function Table({ history }: { readonly history: History }): ComponentChild {
  const rows = useMemo(() => latenciesOf(history), [history]);
  return (
    <div class="scroll" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th>operation</th>
            {[...outcomes, ...["median", "p95", "p99", "max"].map((name) => `${name}, ms`)].map((name) => (
              <th class="number" key={name}>
                {name}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ f, counts, latencies }) => (
            <tr key={f}>
              <td>
                <Data text={f} />
              </td>
              {outcomes.map((outcome) => (
                <td class="number" key={outcome}>
                  {formatCount(counts[outcome])}
                </td>
              ))}
              {quantiles.map((share) => (
                <td class="number" key={share}>
                  {latencies.length === 0
                    ? "–"
                    : (latencies[Math.ceil(share * latencies.length) - 1]! / 1e6).toFixed(2)}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

interface Row {
  readonly f: string;
  readonly counts: Readonly<Record<OperationEnding, number>>;
  /** Of successful operations, ascending, in ns. */
  readonly latencies: Float64Array;
}

/** The most frequent operation first. */
function latenciesOf({ operations, functions }: History): readonly Row[] {
  const { f, kind, start, end } = operations;
  const tallies = Array.from({ length: functions.length }, (_, number) => ({
    f: functions.at(number),
    total: 0,
    counts: { ok: 0, fail: 0, info: 0 },
    latencies: [] as number[],
  }));
  for (let row = 0; row < operations.count; row++) {
    const tally = tallies[f(row)]!;
    const outcome = outcomeOf(kinds[kind(row)]!);
    tally.total++;
    tally.counts[outcome]++;
    if (outcome === "ok") tally.latencies.push(end(row) - start(row));
  }
  return tallies
    .filter(({ total }) => total > 0)
    .toSorted((one, other) => other.total - one.total)
    .map((tally) => ({ ...tally, latencies: new Float64Array(tally.latencies).sort() }));
}
