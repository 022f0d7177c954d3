import type { ComponentChild } from "preact";
import { useMemo, useState } from "preact/hooks";
import { useSize } from "../../common/size.ts";
import { Data, visible } from "../../common/text.tsx";
import { OperationTexts } from "../history/operation-texts.ts";
import type { History } from "../history/history.ts";
import { clientName } from "../timeline/groups.ts";
import { cut } from "../../../text/event-text.ts";
import { selectOperation } from "../history/moment.ts";
import { type PicturedOperation, chooseOperations } from "./pictured-operations.ts";

// Sizes in pixels.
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
  /** The names of the run's clients; undefined for a history that somebody else recorded. */
  readonly clients: readonly string[] | undefined;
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
  const { path, operations } = chooseOperations(history, [...numbers.keys()]);
  const xOfTime = layOutTimes(operations, available - rightMargin);

  // In somebody else's history, successive operations of one process can belong to different sessions.
  const laneOf = ({ process, session }: PicturedOperation): string =>
    clients === undefined ? `${process} ${session}` : process;
  const labelOf = ({ process, session }: PicturedOperation): string => clientName(process, clients, session);
  const labels = new Map(operations.map((operation) => [laneOf(operation), labelOf(operation)]));
  const lanes = [...labels.keys()];

  const width = Math.max(...xOfTime.values()) + rightMargin;
  const height = lanes.length * rowHeight + 2 * boxMargin.y;
  return (
    <figure class="znode">
      <figcaption>
        {path === undefined ? "The operations involved" : <Data text={path} max={120} />}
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
          {operations.map((operation) => {
            const left = xOfTime.get(operation.start)! + boxMargin.x;
            const boxWidth = xOfTime.get(operation.end)! - boxMargin.x - left;
            const top = lanes.indexOf(laneOf(operation)) * rowHeight + boxMargin.y;
            return (
              <OperationBox
                key={operation.row}
                history={history}
                operation={operation}
                number={numbers.get(operation.row)}
                text={texts.textOf(operation.row)}
                path={path}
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
  readonly operation: PicturedOperation;
  /** The operation's number in the proof; undefined for other writes. */
  readonly number: number | undefined;
  readonly text: string;
  /** The znode in the caption, which the label omits. */
  readonly path: string | undefined;
  readonly box: { readonly left: number; readonly top: number; readonly boxWidth: number };
}

function OperationBox({ history, operation, number, text, path, box }: OperationBoxProps): ComponentChild {
  const { left, top, boxWidth } = box;
  const [request, response] = withoutPath(text, path).split(" → ");
  return (
    <a
      tabIndex={0}
      role="button"
      onClick={() => selectOperation(history, operation.row, { asNewPage: true })}
      onKeyDown={({ key }) => key === "Enter" && selectOperation(history, operation.row)}
    >
      <title>{text}</title>
      <svg x={left} y={top} width={Math.max(columnWidth.idle, boxWidth)} height={rowHeight - 2 * boxMargin.y}>
        <rect
          class={`${operation.kind} ${number === undefined ? "" : "involved"}`}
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
function layOutTimes(operations: readonly PicturedOperation[], width: number): ReadonlyMap<number, number> {
  const times = [...new Set(operations.flatMap(({ start, end }) => [start, end]))].sort((a, b) => a - b);
  const isBusyAfter = (time: number): boolean =>
    operations.some(({ start, end }) => start <= time && time < end);

  const busyColumns = times.filter(isBusyAfter).length;
  const idleColumns = times.length - 1 - busyColumns;
  const equalShare = (width - nameWidth - idleColumns * columnWidth.idle) / busyColumns;
  const busyWidth = Math.max(columnWidth.busyMin, Math.min(columnWidth.busyMax, equalShare));

  const xOfTime = new Map<number, number>();
  let x = nameWidth;
  for (const time of times) {
    xOfTime.set(time, x);
    x += isBusyAfter(time) ? busyWidth : columnWidth.idle;
  }
  return xOfTime;
}

/** Removes " /a" from "getData /a → 5", but neither from "getData /ab → 5" nor from a value. */
function withoutPath(text: string, path: string | undefined): string {
  if (path === undefined) return text;
  return text.replace(new RegExp(`(?<=^\\S+) ${RegExp.escape(visible(path))}(?= |$)`), "");
}

/** Fits a label into its box. Without a mark, a clipped "version=126" would read as "version=12". */
function shortened(label: string, boxWidth: number): string {
  return cut(label, Math.max(1, Math.floor(boxWidth / characterWidth) - 1));
}
