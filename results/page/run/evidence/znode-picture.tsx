import type { ComponentChild } from "preact";
import { useMemo, useState } from "preact/hooks";
import { useSize } from "../../common/size.ts";
import { Data, visible } from "../../common/text.tsx";
import { OperationTexts } from "../history/operation-texts.ts";
import type { History } from "../history/history.ts";
import { clientName } from "../timeline/groups.ts";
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
const nameLengthMax = 12;
const rightMargin = 4;
/** The space that a box leaves at each side, and above and below, in pixels. */
const boxMargin = { x: 2, y: 3 };
/** A generous estimate of the width of one character, in pixels. */
const characterWidth = 7;

interface ZnodePictureProps {
  readonly history: History;
  readonly clients: number | undefined;
  /** For the row of each operation in the proof, the number that the reader sees. */
  readonly numbers: ReadonlyMap<number, number>;
}

/**
 * Shows only the evidence and other writes to its znode. Each start and end has its own position, so the
 * order is right but the times are not to scale. Operations that overlap here really did overlap.
 */
export function ZnodePicture({ history, clients, numbers }: ZnodePictureProps): ComponentChild {
  // Texts arrive later, and cause another render.
  const [, setRound] = useState(0);
  const texts = useMemo(() => new OperationTexts(history, () => setRound((round) => round + 1)), [history]);
  const [container, { width: available }] = useSize<HTMLDivElement>();
  const { operations, keys, processes, sessions } = history;
  const { start, end, process, session } = operations;
  const key = commonKey(history, numbers);
  const shown = operationsToShow(history, numbers, key);
  const places = layOutTimes(history, shown, available - rightMargin);

  // In a capture, successive operations of one process can belong to different sessions.
  const laneOf = (row: number): string => `${process[row]} ${clients === undefined ? session[row] : ""}`;
  const label = (row: number): string =>
    clientName(processes.at(process[row]!), clients, sessions.at(session[row]!));
  const labels = new Map(shown.map((row) => [laneOf(row), label(row)]));
  const lanes = [...labels.keys()];
  const width = Math.max(...places.values()) + rightMargin;
  const height = lanes.length * rowHeight + 2 * boxMargin.y;
  return (
    <figure class="znode">
      <figcaption>
        {key === 0 ? "The operations involved" : <Data text={keys.at(key)} max={120} />}
        <span class="note"> in order, not to scale</span>
      </figcaption>
      <div class="scroll" ref={container}>
        <svg width={width} height={height} role="group" aria-label="operations on the znode, by process">
          {lanes.map((id, lane) => (
            <g key={id}>
              <line x1={nameWidth} x2={width} y1={(lane + 0.5) * rowHeight} y2={(lane + 0.5) * rowHeight} />
              <text class="name" x="0" y={(lane + 0.5) * rowHeight} dy="4">
                {visible(cut(labels.get(id)!, nameLengthMax))}
              </text>
            </g>
          ))}
          {shown.map((operation) => {
            const left = places.get(start[operation]!)! + boxMargin.x;
            const boxWidth = places.get(end[operation]!)! - boxMargin.x - left;
            const top = lanes.indexOf(laneOf(operation)) * rowHeight + boxMargin.y;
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
      <svg x={left} y={top} width={Math.max(columnWidth.idle, boxWidth)} height={rowHeight - 2 * boxMargin.y}>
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
 * The x coordinate of each start and end of these operations. The column between two such times is narrow if
 * no operation is in progress. The other columns share the rest of the width.
 */
function layOutTimes(
  { operations: { start, end } }: History,
  shown: readonly number[],
  width: number,
): ReadonlyMap<number, number> {
  const times = [...new Set(shown.flatMap((row) => [start[row]!, end[row]!]))].sort((a, b) => a - b);
  const isBusy = times
    .slice(0, -1)
    .map((time) => shown.some((row) => start[row]! <= time && time < end[row]!));
  const { busyMax, busyMin, idle } = columnWidth;
  const busyColumns = isBusy.filter(Boolean).length;
  const remaining = width - nameWidth - idle * (isBusy.length - busyColumns);
  const busy = Math.max(busyMin, Math.min(busyMax, remaining / busyColumns));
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
  const othersMax = key === 0 ? 0 : filledUpTo - involved.length;
  for (let row = operations.count - 1; row >= 0 && others.length < othersMax; row--) {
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
