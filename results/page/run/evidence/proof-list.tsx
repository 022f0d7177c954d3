import type { ComponentChild } from "preact";
import type { ServerMessage } from "../../../../checkers/verdicts/verdict.ts";
import { blamedServers, sourceOf } from "../../../../model/findings/index.ts";
import { type Event, nameOfProcess } from "../../../../model/history/index.ts";
import { fieldsOf } from "../../../../model/json.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import { kinds, noRow } from "../history/operations.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { selectOperation } from "../history/moment.ts";
import type { Arrow } from "../timeline/bands.ts";
import { clientOfEvent } from "../timeline/groups.ts";
import { describePart, describeRequest, describeResponse, partsOf } from "./event-words.ts";
import { isSameTime } from "./opened-incident.ts";
import type { Proof, ProofStep } from "./proof.ts";

interface ProofListProps {
  readonly proof: Proof;
  readonly history: History;
  readonly clients: readonly string[] | undefined;
  readonly arrows: readonly Arrow[];
}

/** The operations and messages that prove a finding. */
export function ProofList(props: ProofListProps): ComponentChild {
  const { steps } = props.proof;
  const messages = messagesOf(props);
  if (steps.length === 0 && messages.length === 0) return null;
  return (
    <ol>
      {steps.map((step, position) => (
        <Step key={position} {...props} step={step} />
      ))}
      {messages.map(({ time, from, to, text, isUnexplained }, position) => (
        <li key={`message ${position}`} class={isUnexplained === true ? "message earliest" : "message"}>
          <span class="note">
            {time.toFixed(3)} s, <Data text={`${from} → ${to}`} />
          </span>{" "}
          <Data text={text} />
        </li>
      ))}
    </ol>
  );
}

/** The wrong message must be in view. The Verdicts tab and the timeline show more. */
const messagesMax = 8;

/** The messages up to the wrong one: those that the check has chosen, or else those of the blamed servers. */
function messagesOf({
  proof: { messages, evidence },
  history,
  arrows,
}: ProofListProps): readonly ServerMessage[] {
  const wrong = messages.findIndex(({ isUnexplained }) => isUnexplained === true);
  if (wrong !== -1) return messages.slice(0, wrong + 1).slice(-messagesMax);
  if (sourceOf(evidence.kind) !== "messages" || evidence.timeNs === undefined) return [];
  const { originNs } = history.read;
  const seenNs = evidence.timeNs - originNs;
  const blamed = blamedServers(evidence.blame);
  return arrows
    .filter(({ timeNs }) => timeNs < seenNs || isSameTime(timeNs, seenNs))
    .filter(({ from, to }) => blamed.includes(from) || blamed.includes(to))
    .slice(-messagesMax)
    .map(({ timeNs, from, to, label }) => {
      const message = { time: (timeNs + originNs) / 1e9, from, to, text: label };
      return isSameTime(timeNs, seenNs) ? { ...message, isUnexplained: true } : message;
    });
}

const claimWords: ReadonlyMap<string, string> = new Map([
  ["believes", "becomes leader or lock holder"],
  ["believes-no-more", "steps down"],
]);

function Step({
  step,
  proof,
  history,
  clients,
}: ProofListProps & { readonly step: ProofStep }): ComponentChild {
  const { row, events } = step;
  const first = events[0]!;
  const last = events.at(-1)!;
  const isUnexplained = events.some(({ index }) => index === proof.unexplained?.index);
  const { scale, read } = history;
  const where = scale.hasClock ? [scale.timeText(first.time - read.originNs, 1e6)] : [];
  const client = clientOfEvent(last, clients);
  // The sentences of linearizability know only processes, while the lanes of a run are its clients.
  const process = proof.evidence.kind === "not-linearizable" ? nameOfProcess(last.process) : client;
  where.push(process === client ? client : `${client}, ${process}`);
  if (last.server !== undefined) where.push(last.server);
  if (last.zxid !== undefined) where.push(`zxid ${formatZxid(last.zxid)}`);
  // A sentence may name an operation by either of its events.
  where.push(scale.nameOf(first.index, last.index));

  const number = proof.numbers.get(row);
  return (
    <li class={isUnexplained ? "earliest" : ""}>
      {number === undefined ? null : (
        <button
          type="button"
          class="mark"
          aria-label={`show operation ${number} in the timeline`}
          onClick={() => selectOperation(history, row, { asNewPage: true })}
        >
          {number}
        </button>
      )}
      <div>
        <div class="note">
          <Data text={where.join(" · ")} />
        </div>
        <StepText
          request={row === noRow || first.type === "invoke" ? first : undefined}
          response={row === noRow || last.type === "invoke" ? undefined : last}
        />
        {last.type === "invoke" && kinds[history.operations.kind(row)] === "info" ? (
          <div class="note">Its outcome is unknown: it took effect once, or never.</div>
        ) : null}
        {isUnexplained ? <div class="why">The first event that cannot be explained.</div> : null}
      </div>
    </li>
  );
}

/** Of a claim, only its token concerns the reader. */
function describeArguments(request: Event): string {
  if (!claimWords.has(request.f)) return describeRequest(request);
  const { token } = fieldsOf(request.value);
  return token === undefined ? "" : describeRequest({ ...request, value: { token } });
}

/** At least one of the two is there. An event that is no operation counts as a request. */
function StepText({
  request,
  response,
}: {
  readonly request: Event | undefined;
  readonly response: Event | undefined;
}): ComponentChild {
  const event = (response ?? request)!;
  return (
    <div class="mono">
      <b>
        <Data text={claimWords.get(event.f) ?? event.f} />
      </b>{" "}
      {request === undefined ? null : <Data text={describeArguments(request)} max={160} />}
      {partsOf(event)?.map((part, position) => (
        <div key={position} class="part-of-multi">
          <Data text={describePart(part)} max={160} />
        </div>
      ))}
      {response === undefined ? null : (
        <div>
          <span class={response.type}>→ {response.type}</span>{" "}
          <Data text={describeResponse(request, response)} max={160} />
        </div>
      )}
    </div>
  );
}
