import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { count } from "../../common/format.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { kinds } from "../../../columns/operation-table.ts";
import { outcomeOf, outcomes } from "../timeline/lanes.ts";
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
              {counts.map((each, at) => (
                <td class="number" key={at}>
                  {count(each)}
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
  /** By `outcomes`. */
  readonly counts: readonly number[];
  /** Of successful operations, ascending, in ns. */
  readonly latencies: Float64Array;
}

/** The most frequent operation first. */
function latenciesOf({ operations, functions }: History): readonly Row[] {
  const { count, f, kind, start, end } = operations;
  const outcomeOfKind = kinds.map((each) => outcomes.indexOf(outcomeOf(each)));
  const counts = Array.from({ length: functions.length }, () => outcomes.map(() => 0));
  for (let row = 0; row < count; row++) counts[f[row]!]![outcomeOfKind[kind[row]!]!]!++;
  const latencies = counts.map(([ok]) => new Float64Array(ok!));
  const filled = counts.map(() => 0);
  for (let row = 0; row < count; row++) {
    if (outcomeOfKind[kind[row]!] === 0) latencies[f[row]!]![filled[f[row]!]!++] = end[row]! - start[row]!;
  }
  const sum = (list: readonly number[]): number => list.reduce((a, b) => a + b, 0);
  return counts
    .map((each, number) => ({ f: functions.at(number), counts: each, latencies: latencies[number]!.sort() }))
    .filter(({ counts }) => sum(counts) > 0)
    .toSorted((one, other) => sum(other.counts) - sum(one.counts));
}
