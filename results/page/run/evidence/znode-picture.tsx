import type { ComponentChild } from "preact";
import { useEffect, useState } from "preact/hooks";
import { useSize } from "../../common/size.ts";
import { Data, visible } from "../../common/text.tsx";
import { OperationTexts } from "../history/operation-texts.ts";
import type { History } from "../history/history.ts";
import { clientName } from "../timeline/lanes.ts";
import { cut } from "../../../text/event-text.ts";
import { kindOf } from "../../../columns/history-intake.ts";
import { kinds } from "../../../columns/operation-table.ts";
import { selectOperation } from "../history/moment.ts";

/** Other writes fill the picture up to this many operations. More would push the evidence out of view. */
const filledUpTo = 4;
const involvedMax = 24;
const rowHeight = 44;
/** The width of the time between two moments, with and without an operation in progress. */
const columnWidth = { busyMax: 300, busyMin: 24, idle: 12 };
const nameWidth = 84;
/** A generous estimate of the width of one character, in pixels. */
const characterWidth = 7;

interface ZnodePictureProps {
  readonly history: History;
  readonly clients: number | undefined;
  readonly numbers: ReadonlyMap<number, number>;
}

/**
 * Shows only the evidence and other writes to its znode. Each start and end has its own position, so the
 * order is right but the times are not to scale. Operations that overlap here really did overlap.
 */
export function ZnodePicture({ history, clients, numbers }: ZnodePictureProps): ComponentChild {
  const [, setRound] = useState(0);
  const [texts, setTexts] = useState(() => new OperationTexts(history, () => setRound((round) => round + 1)));
  useEffect(() => setTexts(new OperationTexts(history, () => setRound((round) => round + 1))), [history]);
  const { operations, keys, processes, sessions } = history;
  const key = commonKey(history, numbers);
  const shown = operationsToShow(history, numbers, key);
  const { start, end, process, session } = operations;
  const times = [...new Set(shown.flatMap((row) => [start[row]!, end[row]!]))].sort((a, b) => a - b);
  const [container, { width: available }] = useSize<HTMLDivElement>();
  const isBusy = times
    .slice(1)
    .map((to, at) => shown.some((row) => start[row]! < to && end[row]! > times[at]!));
  const places = layOutTimes(times, isBusy, available - 4);
  // In a capture, successive operations of one process can belong to different sessions.
  const owner = (row: number): string => `${process[row]} ${clients === undefined ? session[row] : ""}`;
  const label = (row: number): string =>
    clientName(processes.at(process[row]!), clients, sessions.at(session[row]!));
  const labels = new Map(shown.map((row) => [owner(row), label(row)]));
  const rows = [...labels.keys()];
  const width = places.get(times.at(-1)!)! + 4;
  const height = rows.length * rowHeight + 6;
  return (
    <figure class="znode">
      <figcaption>
        {key === 0 ? "The operations involved" : <Data text={keys.at(key)} max={120} />}
        <span class="note"> in order, not to scale</span>
      </figcaption>
      <div class="scroll" ref={container}>
        <svg width={width} height={height} role="group" aria-label="operations on the znode, by process">
          {rows.map((id, row) => (
            <g key={id}>
              <line x1={nameWidth} x2={width} y1={(row + 0.5) * rowHeight} y2={(row + 0.5) * rowHeight} />
              <text class="name" x="0" y={(row + 0.5) * rowHeight + 4}>
                {visible(cut(labels.get(id)!, 12))}
              </text>
            </g>
          ))}
          {shown.map((operation) => {
            const left = places.get(start[operation]!)! + 2;
            const boxWidth = places.get(end[operation]!)! - 2 - left;
            const top = rows.indexOf(owner(operation)) * rowHeight + 3;
            return (
              <OperationBox
                key={operation}
                history={history}
                operation={operation}
                number={numbers.get(operation)}
                text={texts.of(operation)}
                path={keys.at(key)}
                box={{ left, top, boxWidth }}
              />
            );
          })}
        </svg>
      </div>
    </figure>
  );
}

interface OperationBoxProps {
  readonly history: History;
  readonly operation: number;
  /** The operation's number in the proof; undefined for other writes. */
  readonly number: number | undefined;
  readonly text: string;
  /** The znode in the caption, which the label omits. */
  readonly path: string;
  readonly box: { readonly left: number; readonly top: number; readonly boxWidth: number };
}

function OperationBox({ history, operation, number, text, path, box }: OperationBoxProps): ComponentChild {
  const { left, top, boxWidth } = box;
  const [request, response] = withoutPath(text, path).split(" → ");
  return (
    <a
      tabIndex={0}
      role="button"
      onClick={() => selectOperation(history, operation, { asNewPage: true })}
      onKeyDown={({ key }) => key === "Enter" && selectOperation(history, operation)}
    >
      <title>{text}</title>
      <svg x={left} y={top} width={Math.max(12, boxWidth)} height={rowHeight - 6}>
        <rect
          class={`${kinds[history.operations.kind[operation]!]!} ${number === undefined ? "" : "involved"}`}
          width="100%"
          height="100%"
          rx="4"
        />
        <text x="6" y="16">
          {number === undefined ? null : <tspan class="number">{number} </tspan>}
          {shortened(request!, number === undefined ? boxWidth : boxWidth - 2 * characterWidth)}
        </text>
        <text x="6" y="31">
          {response === undefined ? "" : shortened(`→ ${response}`, boxWidth)}
        </text>
      </svg>
    </a>
  );
}

/**
 * The x coordinate of each time. `isBusy` says for each time whether an operation is in progress until the
 * next one.
 */
function layOutTimes(
  times: readonly number[],
  isBusy: readonly boolean[],
  width: number,
): ReadonlyMap<number, number> {
  const { busyMax, busyMin, idle } = columnWidth;
  const count = isBusy.filter(Boolean).length;
  const busy = Math.max(
    busyMin,
    Math.min(busyMax, (width - nameWidth - idle * (isBusy.length - count)) / count),
  );
  let x = nameWidth;
  const places = new Map<number, number>();
  for (const [index, time] of times.entries()) {
    places.set(time, x);
    x += isBusy[index] ? busy : idle;
  }
  return places;
}

/** The znode with the most evidence; 0 for none. */
function commonKey({ operations }: History, numbers: ReadonlyMap<number, number>): number {
  const counts = new Map<number, number>();
  for (const row of numbers.keys()) {
    const key = operations.key[row]!;
    if (key !== 0) counts.set(key, (counts.get(key) ?? 0) + 1);
  }
  return [...counts].toSorted(([, one], [, other]) => other - one)[0]?.[0] ?? 0;
}

/** The evidence, and the last other writes to the znode in the same period. */
function operationsToShow(
  history: History,
  numbers: ReadonlyMap<number, number>,
  key: number,
): readonly number[] {
  const { operations, functions } = history;
  const involved = [...numbers.keys()];
  const until = involved.reduce((latest, row) => Math.max(latest, operations.end[row]!), 0);
  const from = involved.reduce((earliest, row) => Math.min(earliest, operations.start[row]!), Infinity);
  const others: number[] = [];
  for (
    let row = operations.count - 1;
    row >= 0 && involved.length + others.length < filledUpTo && key !== 0;
    row--
  ) {
    const isNear = operations.start[row]! <= until && operations.end[row]! >= from;
    if (operations.key[row] !== key || !isNear || numbers.has(row)) continue;
    if (kindOf(functions.at(operations.f[row]!), "ok") === "write") others.push(row);
  }
  return [...involved.slice(0, involvedMax), ...others].sort((a, b) => a - b);
}

function withoutPath(text: string, path: string): string {
  return path === "" ? text : text.replace(` ${visible(path)}`, "");
}

/** Fits a label into its box. Without a mark, a clipped "version=126" would read as "version=12". */
function shortened(label: string, boxWidth: number): string {
  return cut(label, Math.max(1, Math.floor(boxWidth / characterWidth) - 1));
}
