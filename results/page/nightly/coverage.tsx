import type { ComponentChild } from "preact";
import type { CoverageCell, CoverageFigures, NightlyCoverage } from "../../nightly/summary.ts";
import { formatCount } from "../common/format.ts";

/** What a nightly run has exercised: faults by workload, and what servers and clients experienced. */
export function Coverage({
  coverage: { cells, figures },
}: {
  readonly coverage: NightlyCoverage;
}): ComponentChild {
  return (
    <>
      <Effects cells={cells} />
      <Experiences figures={figures} />
    </>
  );
}

/** For each workload and fault: how many of the applied faults had an effect. */
function Effects({ cells }: { readonly cells: readonly CoverageCell[] }): ComponentChild {
  if (cells.length === 0) return null;
  const faults = [...new Set(cells.map(({ fault }) => fault))].toSorted();
  const workloads = [...new Set(cells.map(({ workload }) => workload))].toSorted();
  return (
    <>
      <h3>Faults with an effect, of those injected</h3>
      <div class="scroll" tabIndex={0}>
        <table class="effects">
          <thead>
            <tr>
              <th />
              {faults.map((fault) => (
                <th key={fault} scope="col">
                  {fault}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {workloads.map((workload) => (
              <tr key={workload}>
                <th scope="row">{workload}</th>
                {faults.map((fault) => (
                  <Effect
                    key={fault}
                    cell={cells.find((cell) => cell.workload === workload && cell.fault === fault)}
                  />
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

function Effect({ cell }: { readonly cell: CoverageCell | undefined }): ComponentChild {
  if (cell === undefined) return <td />;
  const { applied, effective, runs } = cell;
  let shade = "some";
  if (effective === 0) shade = "none";
  else if (effective === applied) shade = "full";
  return (
    <td class={`effect ${shade}`} title={`${runs} ${runs === 1 ? "run" : "runs"}`}>
      {effective}/{applied}
    </td>
  );
}

const columns: readonly (readonly [title: string, of: (figures: CoverageFigures) => number])[] = [
  ["runs", ({ runs }) => runs],
  ["operations", ({ operations }) => operations],
  ["indeterminate", ({ unanswered }) => unanswered],
  ["elections", ({ elections }) => elections],
  ["deposed leaders", ({ deposedLeaders }) => deposedLeaders],
  ["DIFF", ({ synchronizations }) => synchronizations.DIFF],
  ["TRUNC", ({ synchronizations }) => synchronizations.TRUNC],
  ["SNAP", ({ synchronizations }) => synchronizations.SNAP],
  ["disconnections", ({ disconnections }) => disconnections],
  ["moved sessions", ({ movedSessions }) => movedSessions],
  ["expired sessions", ({ expiredSessions }) => expiredSessions],
  ["stale reads", ({ staleReads }) => staleReads],
  ["max in flight", ({ operationsInFlight }) => operationsInFlight],
  ["max watches", ({ watchesPending }) => watchesPending],
];

function Experiences({ figures }: { readonly figures: readonly CoverageFigures[] }): ComponentChild {
  return (
    <>
      <h3>What servers and clients experienced</h3>
      <div class="scroll" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th>workload</th>
              <th>on</th>
              {columns.map(([title]) => (
                <th key={title} class="number">
                  {title}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {figures.map((figures) => (
              <tr key={`${figures.workload} ${figures.where}`}>
                <td class="short">{figures.workload}</td>
                <td class="short">{figures.where}</td>
                {columns.map(([title, of]) => (
                  <td key={title} class="number">
                    {formatCount(of(figures))}
                  </td>
                ))}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      <p class="note">
        In flight and watches: operations without a response, and watches that had not fired, at the moment of
        a fault.
      </p>
    </>
  );
}
