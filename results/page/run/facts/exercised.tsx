import type { ComponentChild } from "preact";
import { effectNames, type FaultEvidence, type RunEvidence } from "../../../schemas/run-evidence.ts";
import { formatCount, duration } from "../../common/format.ts";
import { Data } from "../../common/text.tsx";

/** What a run has exercised, and the effect of each fault. */
export function Exercised({ evidence }: { readonly evidence: RunEvidence }): ComponentChild {
  const { faults } = evidence;
  const applied = faults.filter(({ outcome }) => outcome === "applied").length;
  return (
    <section id="exercised">
      <h2>
        Faults and their effects{" "}
        <span class="note">
          {faults.length === 0 ? "no faults" : `${applied} of ${faults.length} faults were injected`}
        </span>
      </h2>
      <div class="counts">
        {figuresOf(evidence).map(([name, value]) =>
          value === null ? null : (
            <span key={name}>
              {name} <b>{formatCount(value)}</b>
            </span>
          ),
        )}
        {evidence.longestOutage === undefined ? null : (
          <span>
            longest outage <b>{duration(evidence.longestOutage.ms)}</b>
          </span>
        )}
      </div>
      {faults.length === 0 ? null : <Faults faults={faults} />}
    </section>
  );
}

function figuresOf(evidence: RunEvidence): readonly (readonly [string, number | null])[] {
  const { elections, deposedLeaders, synchronizations, staleReads, staleSyncedReads } = evidence;
  return [
    ["elections", elections],
    ["deposed leaders", deposedLeaders],
    ["syncs by DIFF", synchronizations?.DIFF ?? null],
    ["syncs by TRUNC", synchronizations?.TRUNC ?? null],
    ["syncs by SNAP", synchronizations?.SNAP ?? null],
    ["disconnections", evidence.hasPrograms === true ? null : evidence.disconnections],
    ["moved sessions", evidence.hasPrograms === true ? null : evidence.movedSessions],
    ["expired sessions", evidence.hasPrograms === true ? null : evidence.expiredSessions],
    ["indeterminate operations", evidence.unanswered],
    ["stale reads", staleReads],
    ["stale reads after a sync", staleSyncedReads],
  ];
}

function Faults({ faults }: { readonly faults: readonly FaultEvidence[] }): ComponentChild {
  return (
    <div class="scroll tall" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th class="number" />
            <th>fault</th>
            <th class="number">operations in flight</th>
            <th class="number">watches pending</th>
            <th>effects during or just after the fault</th>
          </tr>
        </thead>
        <tbody>
          {faults.map((fault) => (
            <tr key={fault.id}>
              <td class="number">{fault.id}</td>
              <td>
                <Data text={fault.label} />
              </td>
              <td class="number">{formatCount(fault.operationsInFlight)}</td>
              <td class="number">{formatCount(fault.watchesPending)}</td>
              <td>
                <Effects fault={fault} />
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function Effects({
  fault: { outcome, reason = "", effects },
}: {
  readonly fault: FaultEvidence;
}): ComponentChild {
  if (outcome !== "applied") {
    return (
      <>
        <span class="badge unknown">{outcome}</span> <Data text={reason} />
      </>
    );
  }
  const named = effectNames.flatMap((name) => {
    const value = effects[name];
    return value === undefined ? [] : [`${name} ${formatCount(value)}`];
  });
  if (named.length === 0) return <span class="badge unknown">no visible effect</span>;
  return named.join(", ");
}
