import type { ComponentChild } from "preact";
import { describeBounds } from "../../../checkers/exploration/index.ts";
import { isMeasuring } from "../../../model/index.ts";
import type { KeptExploration } from "../../exploration/kept-exploration.ts";
import { count, duration } from "../common/format.ts";
import { Pairs } from "../common/pairs.tsx";
import "./coverage.css";

/** How much was explored, and within which bounds. */
export function Explored({
  exploration: { result, about },
}: {
  readonly exploration: KeptExploration;
}): ComponentChild {
  const { distinct, generated, depth, seconds, ending, collisionProbability, mode, workers } = result;
  return (
    <section id="bounds">
      <h2>
        {ending === "complete"
          ? "Everything within these bounds was explored"
          : "Not everything was explored"}
      </h2>
      <Pairs
        facts={{
          ...(about === undefined ? {} : { model: about.summary }),
          bounds: describeBounds(result),
          states: `${count(distinct)} distinct, of ${count(generated)} generated`,
          "longest path": `${Math.max(0, depth - 1)} steps`,
          search: `${mode}, ${workers} ${workers === 1 ? "worker" : "workers"}, ${duration(1000 * seconds)}`,
          fingerprints: `the probability that a collision hid a state is below ${collisionProbability.toExponential(0)}`,
        }}
      />
    </section>
  );
}

/** What each action contributed, and what was seen. */
export function Coverage({
  exploration: { result, measures = [] },
}: {
  readonly exploration: KeptExploration;
}): ComponentChild {
  const { actions, notChecked, ending, view } = result;
  const witnesses = result.witnesses.filter(({ name }) => !isMeasuring(measures, name));
  const most = Math.max(1, ...actions.map(({ generated }) => generated));
  return (
    <section id="coverage">
      <h2>Coverage</h2>
      <div class="scroll" tabIndex={0}>
        <table class="coverage">
          <thead>
            <tr>
              <th>action</th>
              <th class="number">generated</th>
              <th class="number">new</th>
              <th />
            </tr>
          </thead>
          <tbody>
            {actions.map(({ name, generated, distinct, fault }) => (
              <tr key={name}>
                <td>
                  {name} {fault ? <span class="badge plain">fault</span> : null}
                </td>
                <td class="number">{count(generated)}</td>
                <td class="number">{count(distinct)}</td>
                <td class="share">
                  {generated === 0 ? (
                    "never enabled"
                  ) : (
                    <i style={{ width: `${(100 * generated) / most}%` }} />
                  )}
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
      {witnesses.map(({ name, meaning, seen }) => (
        <p key={name}>
          <span class={`badge ${seen ? "holds" : "unknown"}`}>{seen ? "seen" : "not seen"}</span> {name}
          {meaning === undefined ? null : <span class="note"> {meaning}</span>}
        </p>
      ))}
      {measures.map(({ name, greatest }) => (
        <p key={name} class="note">
          {name}: {greatest} at most
          {ending === "complete" && view.length === 0 ? "" : ", in what was explored"}.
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
