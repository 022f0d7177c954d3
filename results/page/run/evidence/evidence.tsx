import type { ComponentChild } from "preact";
import { describeIssue } from "../../../../checkers/known-issues.ts";
import { describeFinding } from "../../../../checkers/sentences/index.ts";
import { diskViolationsOf, type Verdict } from "../../../../checkers/verdict.ts";
import type { Event } from "../../../../model/history/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import { brief, result } from "../../../text/event-text.ts";
import { setParameters } from "../../common/route.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import type { Span } from "../timeline/bands.ts";
import { clientName } from "../timeline/lanes.ts";
import "./evidence.css";

/** Why something is a violation: what was guaranteed, the smallest evidence, and the last fault before it. */
export function Evidence({
  verdict,
  history,
  clients,
  numbers,
  faults,
  isHeadline,
}: {
  readonly verdict: Verdict;
  readonly history: History;
  readonly clients: number | undefined;
  readonly numbers: ReadonlyMap<number, number>;
  /** Those that began before the violation. */
  readonly faults: readonly Span[];
  /** True if the head of the page already says what was seen. */
  readonly isHeadline: boolean;
}): ComponentChild {
  const { name, meaning, violation, issues = [], resembles = [], messages = [] } = verdict;
  if (violation === undefined) return null;
  const { events, earliest, summary } = violation;
  const [fault] = faults.toSorted((one, other) => other.from - one.from);
  // A request and its response share one entry.
  const groups = Map.groupBy(events, (event) => numbers.get(history.rowOf(event)) ?? `event ${event.index}`);
  return (
    <div id="evidence">
      <h2>Why this is a violation</h2>
      <p>
        <span class="note">
          Promised by <Data text={name} />:
        </span>{" "}
        {meaning}
      </p>
      {isHeadline ? null : (
        <p>
          <span class="note">Seen:</span> <Data text={summary} max={600} isSentence />
        </p>
      )}
      {issues.map((issue) => (
        <p key={issue.issue}>
          <span class="note">Known as</span> <Data text={describeIssue(issue)} max={600} isSentence />
        </p>
      ))}
      {resembles.length === 0 ? null : (
        <p>
          <span class="note">Resembles, without proof:</span>{" "}
          <Data text={resembles.map(({ issue }) => issue).join(", ")} max={600} />
        </p>
      )}
      {fault === undefined ? null : (
        <p>
          <span class="note">The last fault before it:</span> <Data text={fault.label} />, at{" "}
          {(fault.from / 1e9).toFixed(1)}&nbsp;s
        </p>
      )}
      <ol>
        {[...groups].map(([number, same]) => (
          <Operation
            key={number}
            number={number}
            events={same}
            earliest={earliest}
            history={history}
            clients={clients}
          />
        ))}
        {messages.slice(-messagesMax).map(({ time, from, to, text, isUnexplained }, index) => (
          <li key={index} class={isUnexplained === true ? "message earliest" : "message"}>
            <span class="note">
              {time.toFixed(3)} s, <Data text={`${from} → ${to}`} />
            </span>{" "}
            <Data text={text} />
          </li>
        ))}
        {diskViolationsOf(verdict)
          .slice(0, findingsMax)
          .map((finding, index) => (
            <li key={`finding ${index}`} class="message">
              <Data text={describeFinding(finding)} max={600} isSentence />
            </li>
          ))}
      </ol>
    </div>
  );
}

/** The tab of the verdicts draws all of them. */
const messagesMax = 30;
const findingsMax = 8;

const claimWords: ReadonlyMap<string, string> = new Map([
  ["believes", "claims the role"],
  ["believes-no-more", "steps down"],
]);

function Operation({
  number,
  events,
  earliest,
  history,
  clients,
}: {
  readonly number: number | string;
  readonly events: readonly Event[];
  readonly earliest: Event | undefined;
  readonly history: History;
  readonly clients: number | undefined;
}): ComponentChild {
  const [first, last] = [events[0]!, events.at(-1)!];
  const isEarliest = events.some(({ index }) => index === earliest?.index);
  const where = [
    `${((first.time - history.read.originNs) / 1e9).toFixed(3)} s`,
    clientName(first.process, clients),
    ...(last.server === undefined ? [] : [last.server]),
    ...(last.zxid === undefined ? [] : [`zxid ${formatZxid(last.zxid)}`]),
  ];
  const show = (): void =>
    setParameters({ event: history.operations.index[history.rowOf(first)] }, { asNewPage: true });
  return (
    <li class={isEarliest ? "earliest" : ""}>
      {typeof number === "string" ? null : (
        <button
          type="button"
          class="mark"
          aria-label={`show operation ${number} in the timeline`}
          onClick={show}
        >
          {number}
        </button>
      )}
      <div>
        <div class="note">
          <Data text={where.join(" · ")} />
        </div>
        {events.map(({ index, type, f, value, error }, at) => (
          <div key={index} class="mono">
            {at === 0 ? (
              <b>
                <Data text={claimWords.get(f) ?? f} />{" "}
              </b>
            ) : null}
            {type === "invoke" || claimWords.has(f) ? null : <span class={type}>→ {type} </span>}
            <Data text={error ?? (value === null ? "" : type === "ok" ? result(value) : brief(value))} />
          </div>
        ))}
        {isEarliest ? <div class="why">The first event that cannot be explained.</div> : null}
      </div>
    </li>
  );
}
