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
import { readPairs, type EventPair } from "../history/operation-texts.ts";
import { lengthText, timeText, type TimeWindow } from "../timeline/time-window.ts";

/** Everything that the history says about one operation: its request and its response. */
export function OperationDetails({
  history,
  operation,
  window,
}: {
  readonly history: History;
  readonly operation: number;
  readonly window: TimeWindow;
}): ComponentChild {
  const pair = useLoaded(async () => (await readPairs(history, [operation]))[0]!, [history, operation]);
  const { start, end, completedAt, index, process, key, zxid } = history.operations;
  const go = (step: 1 | -1, column: Int32Array): void => {
    const { count } = history.operations;
    let row = operation + step;
    while (row >= 0 && row < count && column[row] !== column[operation]) row += step;
    if (row >= 0 && row < count) setParameters({ event: index[row] });
  };
  const close = (): void => setParameters({ event: undefined });
  useKeys({
    n: () => go(1, process),
    p: () => go(-1, process),
    Escape: close,
  });
  const box = useRef<HTMLDivElement>(null);
  // The click may have been far above.
  useEffect(() => box.current?.scrollIntoView({ block: "nearest" }), [operation]);
  const length = end[operation]! - start[operation]!;
  const znode = history.keys.at(key[operation]!);
  return (
    <div class="operation" aria-live="polite" ref={box}>
      <div class="head">
        <h3>
          <Data text={`${history.functions.at(history.operations.f[operation]!)} ${znode}`} max={120} />
        </h3>
        <span class="note">
          {timeText(start[operation]!, 1e3)},{" "}
          {completedAt[operation] === -1 ? "never answered" : `took ${lengthText(length)}`}
        </span>
        <button type="button" class="close" aria-label="close" onClick={close}>
          ✕
        </button>
      </div>
      <Show loaded={pair} what="the operation">
        {(found) => <Pair pair={found} />}
      </Show>
      <div class="line">
        <button type="button" onClick={() => go(-1, process)}>
          Previous of this process
        </button>
        <button type="button" onClick={() => go(1, process)}>
          Next
        </button>
        {znode === "" ? null : (
          <>
            <button type="button" onClick={() => go(-1, key)}>
              Previous on this znode
            </button>
            <button type="button" onClick={() => go(1, key)}>
              Next
            </button>
            <button type="button" onClick={() => setParameters({ key: znode })}>
              Only this znode
            </button>
          </>
        )}
        <button
          type="button"
          onClick={() => window.glideTo(start[operation]! - 2 * length, end[operation]! + 2 * length)}
        >
          Zoom to it
        </button>
        {zxid[operation] === -1 ? null : (
          <button type="button" onClick={() => showTree(zxid[operation]!)}>
            The tree then
          </button>
        )}
        <CopyButton text={() => location.href}>Copy a link</CopyButton>
      </div>
    </div>
  );
}

function showTree(zxid: number): void {
  setParameters({ tab: "znodes", zxid: formatZxid(zxid) }, { asNewPage: true });
}

function Pair({ pair: { invocation, completion } }: { readonly pair: EventPair }): ComponentChild {
  return (
    <div class="pair">
      <OneEvent title="Request" event={invocation} />
      {completion === undefined ? (
        <div>
          <h4>No response</h4>
          <p class="note">The history ends before one came. Nobody knows whether it took effect.</p>
        </div>
      ) : (
        <OneEvent title="Answer" event={completion} />
      )}
    </div>
  );
}

function OneEvent({
  title,
  event,
}: {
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
          event {index}, {(time / 1e9).toFixed(6)} s
        </span>
      </h4>
      <Pairs facts={facts} />
      <pre>
        <Data text={JSON.stringify(value, null, 1)} max={2000} />
      </pre>
    </div>
  );
}
