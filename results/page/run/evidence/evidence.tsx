import type { ComponentChild } from "preact";
import { describeIssue } from "../../../../checkers/known-issues.ts";
import type { Verdict } from "../../../../checkers/verdict.ts";
import type { Event } from "../../../../model/history/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import { brief, result } from "../../../text/event-text.ts";
import { setParameters } from "../../common/route.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { ZnodePicture } from "./znode-picture.tsx";
import "./evidence.css";

/** Why something is a violation: what was promised, the smallest evidence, and a picture of the znode. */
export function Evidence({
  verdict: { name, meaning, violation, issues = [] },
  history,
  numbers,
  isHeadline,
}: {
  readonly verdict: Verdict;
  readonly history: History;
  readonly numbers: ReadonlyMap<number, number>;
  /** True if the head of the page already says what was seen. */
  readonly isHeadline: boolean;
}): ComponentChild {
  if (violation === undefined) return null;
  const { events, earliest, summary } = violation;
  return (
    <section id="evidence">
      <h2>
        Why this is a violation <span class="note">{name}</span>
      </h2>
      {meaning === undefined ? null : <p>Promised: {meaning}</p>}
      {isHeadline ? null : (
        <p>
          Seen: <Data text={summary} max={600} />
        </p>
      )}
      {issues.map((issue) => (
        <p class="issue" key={issue.issue}>
          Known as {describeIssue(issue)}
        </p>
      ))}
      {numbers.size === 0 ? null : <ZnodePicture history={history} numbers={numbers} />}
      {events.length === 0 ? null : (
        <div class="scroll tall">
          <table>
            <thead>
              <tr>
                <th />
                <th class="number">time</th>
                <th class="number">process</th>
                <th>type</th>
                <th>operation</th>
                <th>value</th>
                <th>server</th>
                <th class="number">zxid</th>
                <th class="number">event</th>
              </tr>
            </thead>
            <tbody>
              {events.map((event) => (
                <EventRow
                  key={event.index}
                  event={event}
                  isEarliest={event.index === earliest?.index}
                  history={history}
                  numbers={numbers}
                />
              ))}
            </tbody>
          </table>
        </div>
      )}
    </section>
  );
}

function EventRow({
  event,
  isEarliest,
  history,
  numbers,
}: {
  readonly event: Event;
  readonly isEarliest: boolean;
  readonly history: History;
  readonly numbers: ReadonlyMap<number, number>;
}): ComponentChild {
  const { type, value, error, time, process, f, server = "", zxid, index } = event;
  const operation = history.rowOf(event);
  const number = numbers.get(operation);
  const told = type === "ok" ? result(value) : brief(value);
  return (
    <tr
      class={isEarliest ? "earliest" : undefined}
      title={isEarliest ? "the first event that cannot be explained" : undefined}
    >
      <td>
        {number === undefined ? null : (
          <button
            type="button"
            class="mark"
            aria-label={`show operation ${number} in the timeline`}
            onClick={() => setParameters({ event: history.operations.index[operation] }, { asNewPage: true })}
          >
            {number}
          </button>
        )}
      </td>
      <td class="number">{((time - history.read.originNs) / 1e9).toFixed(6)} s</td>
      <td class="number">
        <Data text={String(process)} />
      </td>
      <td class={type}>{type}</td>
      <td class="short">
        <Data text={f} />
      </td>
      <td class="value mono">
        <Data text={error === undefined ? told : `${error}; ${told}`} />
      </td>
      <td class="short">
        <Data text={server} />
      </td>
      <td class="number mono">{zxid === undefined ? "" : formatZxid(zxid)}</td>
      <td class="number">{index}</td>
    </tr>
  );
}
