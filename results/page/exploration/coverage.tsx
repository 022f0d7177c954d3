import type { ComponentChild } from "preact";
import {
  describeBounds,
  describeEffort,
  describeSearch,
  describeSkipped,
} from "../../../checkers/models/index.ts";
import { isMeasuring } from "../../../model/index.ts";
import type { KeptExploration } from "../../exploration/kept-exploration.ts";
import { formatCount } from "../common/format.ts";
import { Pairs } from "../common/pairs.tsx";
import "./coverage.css";

/** The size of the state space, and the coverage of actions and witnesses. */
export function BoundsAndCoverage({
  exploration,
}: {
  readonly exploration: KeptExploration;
}): ComponentChild {
  return (
    <>
      <Explored exploration={exploration} />
      <Coverage exploration={exploration} />
    </>
  );
}

/** How much was explored, and within which bounds. */
function Explored({
  exploration: { result, about },
}: {
  readonly exploration: KeptExploration;
}): ComponentChild {
  const { distinct, generated, depth, ending, collisionProbability, mode, workers } = result;
  const skipped = describeSkipped(result);
  return (
    <section id="bounds">
      <h2>
        {ending === "complete"
          ? "All reachable states within these bounds were explored"
          : "The exploration is incomplete"}
      </h2>
      <Pairs
        facts={{
          ...(about === undefined ? {} : { model: about.summary }),
          bounds: describeBounds(result),
          [result.searches === undefined ? "states" : "states of search 1"]:
            `${formatCount(distinct)} distinct, of ${formatCount(generated)} generated`,
          "longest path": `${Math.max(0, depth - 1)} steps`,
          search: `${mode}, ${workers} ${workers === 1 ? "worker" : "workers"}; ${describeEffort(result)}`,
          fingerprints: `the probability that a collision hid a state is below ${collisionProbability.toExponential(0)}`,
        }}
      />
      {result.searches?.map((search, at) => (
        <p key={at} class="note">
          Search {at + 1}: {describeSearch(search, result.parameters)}.
        </p>
      ))}
      {skipped === undefined ? null : <p class="note">Skipped: {skipped}.</p>}
    </section>
  );
}

/** The states that each action generated, and the witnesses that were reached. */
function Coverage({
  exploration: { result, measures = [] },
}: {
  readonly exploration: KeptExploration;
}): ComponentChild {
  const { actions, notChecked, ending, view } = result;
  const witnesses = result.witnesses.filter(({ name }) => !isMeasuring(measures, name));
  return (
    <section id="coverage">
      <h2>Coverage</h2>
      <ActionTable actions={actions} />
      {witnesses.map(({ name, meaning, seen }) => (
        <p key={name}>
          <span class={`badge ${seen ? "holds" : "unknown"}`}>{seen ? "reached" : "not exercised"}</span>{" "}
          {name}
          {meaning === undefined ? null : <span class="note"> {meaning}</span>}
        </p>
      ))}
      {measures.map(({ name, greatest }) => (
        <p key={name} class="note">
          {name}: {greatest} at most
          {ending === "complete" && view.length === 0 ? "" : ", in the explored states"}.
        </p>
      ))}
      {notChecked.map(({ name, reason }) => (
        <p key={name} class="note">
          {name} was not checked: {reason}.
        </p>
      ))}
    </section>
  );
}

function ActionTable({ actions }: Pick<KeptExploration["result"], "actions">): ComponentChild {
  const most = Math.max(1, ...actions.map(({ generated }) => generated));

  return (
    <div class="scroll" tabIndex={0}>
      <table class="coverage">
        <thead>
          <tr>
            <th>action</th>
            <th class="number">generated</th>
            <th class="number">distinct</th>
            <th />
          </tr>
        </thead>
        <tbody>
          {actions.map(({ name, generated, distinct, fault }) => (
            <tr key={name}>
              <td>
                {name} {fault ? <span class="badge plain">fault</span> : null}
              </td>
              <td class="number">{formatCount(generated)}</td>
              <td class="number">{formatCount(distinct)}</td>
              <td class="share">
                {generated === 0 ? "never enabled" : <i style={{ width: `${(100 * generated) / most}%` }} />}
              </td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
