import type { ComponentChild } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Event } from "../../../../model/history/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import { CopyButton } from "../../common/command.tsx";
import { useKeys } from "../../common/keyboard.ts";
import { Show, useLoaded } from "../../common/loading.tsx";
import { Pairs } from "../../common/pairs.tsx";
import { setParameters } from "../../common/route.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { describeTiming, readPairs, type EventPair } from "../history/operation-texts.ts";
import type { Scale } from "../history/scale.ts";
import type { TimeWindow } from "../timeline/time-window.ts";
import { selectOperation, selectTime, timeOfOperation } from "../history/moment.ts";
import { type ByRow, unknownZxid } from "../history/operations.ts";

interface OperationProps {
  readonly history: History;
  readonly operation: number;
  readonly window: TimeWindow;
}

/** Everything that the history says about one operation: its request and its response. */
export function OperationDetails({ history, operation, window }: OperationProps): ComponentChild {
  const pair = useLoaded(async () => (await readPairs(history, [operation]))[0]!, [history, operation]);
  const { process, key } = history.operations;
  const close = (): void => selectTime(timeOfOperation(history, operation));
  useKeys({
    n: () => selectNeighbour(history, operation, "next", process),
    p: () => selectNeighbour(history, operation, "previous", process),
    Escape: close,
  });
  const box = useRef<HTMLDivElement>(null);
  // The click may have been far above.
  useEffect(() => box.current?.scrollIntoView({ block: "nearest" }), [operation]);
  const znode = history.keys.at(key(operation));
  return (
    <div class="operation" aria-live="polite" ref={box}>
      <div class="head">
        <h3>
          <Data text={`${history.functions.at(history.operations.f(operation))} ${znode}`} max={120} />
        </h3>
        <span class="note">{describeTiming(history, operation)}</span>
        <button type="button" class="close" aria-label="close" onClick={close}>
          ✕
        </button>
      </div>
      <Show loaded={pair} what="the operation">
        {(found) => <Pair pair={found} scale={history.scale} />}
      </Show>
      <Actions history={history} operation={operation} window={window} />
    </div>
  );
}

function Actions({ history, operation, window }: OperationProps): ComponentChild {
  const { start, end, process, key, zxid } = history.operations;
  const length = end(operation) - start(operation);
  const znode = history.keys.at(key(operation));
  const select = (direction: Direction, column: ByRow): void =>
    selectNeighbour(history, operation, direction, column);
  return (
    <div class="line">
      <button type="button" onClick={() => select("previous", process)}>
        Previous of this process
      </button>
      <button type="button" onClick={() => select("next", process)}>
        Next
      </button>
      {znode === "" ? null : (
        <>
          <button type="button" onClick={() => select("previous", key)}>
            Previous on this znode
          </button>
          <button type="button" onClick={() => select("next", key)}>
            Next
          </button>
          <button type="button" onClick={() => setParameters({ key: znode })}>
            Only this znode
          </button>
        </>
      )}
      <button
        type="button"
        onClick={() => window.glideTo(start(operation) - 2 * length, end(operation) + 2 * length)}
      >
        Zoom to it
      </button>
      {zxid[operation] === unknownZxid ? null : (
        <button type="button" onClick={() => setParameters({ below: "znodes" })}>
          Show the znodes
        </button>
      )}
      <CopyButton text={() => location.href}>Copy a link</CopyButton>
    </div>
  );
}

type Direction = "next" | "previous";

/** Selects the next or previous operation that has the same value in a column, such as the same process. */
function selectNeighbour(history: History, operation: number, direction: Direction, column: ByRow): void {
  const { count } = history.operations;
  const step = direction === "next" ? 1 : -1;
  let row = operation + step;
  while (row >= 0 && row < count && column(row) !== column(operation)) row += step;
  if (row >= 0 && row < count) selectOperation(history, row);
}

function Pair({
  pair: { invocation, completion },
  scale,
}: {
  readonly pair: EventPair;
  readonly scale: Scale;
}): ComponentChild {
  return (
    <div class="pair">
      <OneEvent title="Request" event={invocation} scale={scale} />
      {completion === undefined ? (
        <div>
          <h4>No response</h4>
          <p class="note">The history ends first. The operation may or may not have taken effect.</p>
        </div>
      ) : (
        <OneEvent title="Response" event={completion} scale={scale} />
      )}
    </div>
  );
}

function OneEvent({
  title,
  event,
  scale,
}: {
  readonly scale: Scale;
  readonly title: string;
  readonly event: Event | string;
}): ComponentChild {
  if (typeof event === "string") {
    return (
      <div>
        <h4>{title}, which is not valid JSON</h4>
        <pre>
          <Data text={event} max={2000} />
        </pre>
      </div>
    );
  }
  const { index, time, type, f: _, value, zxid, ...rest } = event;
  const facts = { ...rest, ...(zxid === undefined ? {} : { zxid: formatZxid(zxid) }) };
  return (
    <div>
      <h4>
        {title} <span class={`badge plain ${type}`}>{type}</span>{" "}
        <span class="note">
          {scale.nameOf(index)}
          {scale.hasClock ? `, ${scale.timeText(time, 1e3)}` : ""}
        </span>
      </h4>
      <Pairs facts={facts} />
      <pre>
        <Data text={JSON.stringify(value, null, 1)} max={2000} />
      </pre>
    </div>
  );
}
