import type { ComponentChild } from "preact";
import { useEffect, useState } from "preact/hooks";
import { setParameters } from "../../common/route.ts";
import { useSize } from "../../common/size.ts";
import { Data, visible } from "../../common/text.tsx";
import { OperationTexts } from "../history/operation-texts.ts";
import type { History } from "../history/history.ts";
import { clientName } from "../timeline/lanes.ts";
import { cut } from "../../../text/event-text.ts";
import { kindOf } from "../../../columns/history-intake.ts";
import { kinds } from "../../../columns/operation-table.ts";

/** Other writes fill the picture up to this many operations. More would push the evidence out of view. */
const filledUpTo = 4;
const involvedMax = 24;
const rowHeight = 44;
/** The width of the time between two moments, with and without an operation in progress. */
const columnWidth = { busyMax: 300, busyMin: 24, idle: 12 };
const nameWidth = 84;
/** A generous estimate of the width of one character, in pixels. */
const characterWidth = 7;

/**
 * Shows only the evidence and other writes to its znode. Each start and end has its own position, so the order is right
 * but the times are not to scale. Operations that overlap here really did overlap.
 */
export function ZnodePicture({
  history,
  clients,
  numbers,
}: {
  readonly history: History;
  readonly clients: number | undefined;
  readonly numbers: ReadonlyMap<number, number>;
}): ComponentChild {
  const [, again] = useState(0);
  const [texts, setTexts] = useState(() => new OperationTexts(history, () => again((round) => round + 1)));
  useEffect(() => setTexts(new OperationTexts(history, () => again((round) => round + 1))), [history]);
  const { operations, keys, processes } = history;
  const key = commonKey(history, numbers);
  const shown = around(history, numbers, key);
  const { start, end, process, kind } = operations;
  const times = [...new Set(shown.flatMap((row) => [start[row]!, end[row]!]))].sort((a, b) => a - b);
  const [room, { width: available }] = useSize<HTMLDivElement>();
  const isBusy = times
    .slice(1)
    .map((to, at) => shown.some((row) => start[row]! < to && end[row]! > times[at]!));
  const places = placesOf(times, isBusy, available - 4);
  const rows = [...new Set(shown.map((row) => process[row]!))];
  const width = places.get(times.at(-1)!)! + 4;
  const height = rows.length * rowHeight + 6;
  return (
    <figure class="znode">
      <figcaption>
        {key === 0 ? "The operations involved" : <Data text={keys.at(key)} max={120} />}
        <span class="note"> in order, not to scale</span>
      </figcaption>
      <div class="scroll" ref={room}>
        <svg width={width} height={height} role="group" aria-label="operations on the znode, by process">
          {rows.map((number, row) => (
            <g key={number}>
              <line x1={nameWidth} x2={width} y1={(row + 0.5) * rowHeight} y2={(row + 0.5) * rowHeight} />
              <text class="name" x="0" y={(row + 0.5) * rowHeight + 4}>
                {visible(cut(clientName(processes.at(number), clients), 12))}
              </text>
            </g>
          ))}
          {shown.map((operation) => {
            const left = places.get(start[operation]!)! + 2;
            const wide = places.get(end[operation]!)! - 2 - left;
            const number = numbers.get(operation);
            const text = texts.of(operation);
            const [asked, answered] = withoutPath(text, keys.at(key)).split(" → ");
            const top = rows.indexOf(process[operation]!) * rowHeight + 3;
            return (
              <a
                key={operation}
                tabIndex={0}
                role="button"
                onClick={() => setParameters({ event: operations.index[operation] }, { asNewPage: true })}
                onKeyDown={({ key }) =>
                  key === "Enter" && setParameters({ event: operations.index[operation] })
                }
              >
                <title>{text}</title>
                <svg x={left} y={top} width={Math.max(12, wide)} height={rowHeight - 6}>
                  <rect
                    class={`${kinds[kind[operation]!]!} ${number === undefined ? "" : "involved"}`}
                    width="100%"
                    height="100%"
                    rx="4"
                  />
                  <text x="6" y="16">
                    {number === undefined ? null : <tspan class="number">{number} </tspan>}
                    {shortened(asked!, number === undefined ? wide : wide - 2 * characterWidth)}
                  </text>
                  <text x="6" y="31">
                    {answered === undefined ? "" : shortened(`→ ${answered}`, wide)}
                  </text>
                </svg>
              </a>
            );
          })}
        </svg>
      </div>
    </figure>
  );
}

/** Where each time is. `isBusy` says for each time whether an operation is in progress until the next one. */
function placesOf(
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
  return new Map(times.map((time, at) => [time, at === 0 ? x : (x += isBusy[at - 1] ? busy : idle)]));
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
function around(history: History, numbers: ReadonlyMap<number, number>, key: number): readonly number[] {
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
