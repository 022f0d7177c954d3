import type { ComponentChild } from "preact";
import { effectNames, type FaultEvidence, type RunEvidence } from "../../../schemas/run-evidence.ts";
import { describeFault } from "../../../text/fault-intervals.ts";
import { exercisedCounts, tallyFaults } from "../../../text/run-figures.ts";
import { formatCount } from "../../common/format.ts";
import { Data } from "../../common/text.tsx";

/** What a run has exercised, and the effect of each fault. */
export function Exercised({ evidence }: { readonly evidence: RunEvidence }): ComponentChild {
  const { faults } = evidence;
  const { injected, idle } = tallyFaults(evidence);
  const share = `${formatCount(injected.length)} of ${formatCount(faults.length)} faults were injected`;
  return (
    <section id="exercised">
      <h2>
        Faults and their effects <span class="note">{faults.length === 0 ? "no faults" : share}</span>
      </h2>
      <div class="counts">
        {exercisedCounts(evidence).map((count) => (
          <span key={count}>{count}</span>
        ))}
      </div>
      {faults.length === 0 ? null : <Faults faults={faults} idle={new Set(idle)} />}
    </section>
  );
}

function Faults({
  faults,
  idle,
}: {
  readonly faults: readonly FaultEvidence[];
  readonly idle: ReadonlySet<FaultEvidence>;
}): ComponentChild {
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
                <Data text={describeFault(fault)} />
              </td>
              <td class="number">{formatCount(fault.operationsInFlight)}</td>
              <td class="number">{formatCount(fault.watchesPending)}</td>
              <td>
                {idle.has(fault) ? (
                  <span class="badge unknown">no visible effect</span>
                ) : (
                  <Effects fault={fault} />
                )}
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
  return named.join(", ");
}
