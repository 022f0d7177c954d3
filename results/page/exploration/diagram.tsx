import type { ComponentChild } from "preact";
import type { MessageArrow } from "../../../checkers/exploration/index.ts";
import "./diagram.css";
import { capital, type DiagramRow, type ShownPath } from "./path.ts";

/** In pixels. The list of steps beside the diagram has rows of the same height. */
export const rowHeight = 48;
export const headHeight = 34;
const laneMin = 36;
const laneMax = 124;

/**
 * The space-time diagram (Lamport 1978): a lane for each actor, time from top to bottom, messages as arrows. What comes
 * after the chosen step is pale.
 */
export function Diagram({
  shown,
  rows,
  step,
  width: available,
  choose,
}: {
  readonly shown: ShownPath;
  readonly rows: readonly DiagramRow[];
  readonly step: number;
  /** The available space, in pixels. */
  readonly width: number;
  readonly choose: (step: number) => void;
}): ComponentChild {
  const { lanes, arrows, cuts = [] } = shown.spaceTime;
  const laneWidth = Math.max(laneMin, Math.min(laneMax, available / Math.max(1, lanes.length)));
  const width = laneWidth * Math.max(1, lanes.length);
  const height = headHeight + rowHeight * rows.length;
  const x = (lane: string): number => laneWidth * (Math.max(0, lanes.indexOf(lane)) + 0.5);
  const rowOf = (wanted: number): number => rows.findIndex((row) => "step" in row && row.step === wanted);
  const y = (wanted: number): number => headHeight + rowHeight * (rowOf(wanted) + 0.5);
  const end = height - 4;
  const pointed = (event: MouseEvent): void => {
    const top = (event.currentTarget as Element).getBoundingClientRect().top;
    const row = rows[Math.floor((event.clientY - top - headHeight) / rowHeight)];
    if (row !== undefined && "step" in row) choose(row.step);
  };
  return (
    <svg
      class="space-time"
      xmlns="http://www.w3.org/2000/svg"
      width={width}
      height={height}
      viewBox={`0 0 ${width} ${height}`}
      role="img"
      aria-label="Space-time diagram. The list of steps says the same in words."
      onClick={pointed}
    >
      <defs>
        {["received", "now"].map((name) => (
          <marker
            key={name}
            id={`tip-${name}`}
            class={name}
            viewBox="0 0 8 8"
            refX="7.5"
            refY="4"
            markerWidth="7"
            markerHeight="7"
            orient="auto-start-reverse"
          >
            <path d="M0 0 L8 4 L0 8 z" />
          </marker>
        ))}
      </defs>
      <rect class="here" x="0" y={headHeight + rowHeight * rowOf(step)} width={width} height={rowHeight} />
      {lanes.map((lane) => (
        <g key={lane}>
          <text class="lane" x={x(lane)} y="20">
            {lane === "" ? "system" : lane}
          </text>
          <line class="lane" x1={x(lane)} x2={x(lane)} y1={headHeight} y2={end} />
        </g>
      ))}
      {arrows.map((arrow, index) => (
        <Message key={index} arrow={arrow} step={step} x={x} y={y} end={end} />
      ))}
      {shown.path.steps.map(({ actor, fault, action }, index) => {
        const at = index + 1;
        const [cx, cy] = [x(actor ?? ""), y(at)];
        const cut = cuts.find((each) => each.step === at);
        return (
          <g key={at} class={`event ${at > step ? "later" : at === step ? "now" : ""}`}>
            <title>{`${at}. ${action}`}</title>
            {cut !== undefined ? (
              <path class="cut link" d={brokenLink(x(cut.from), x(cut.to), cy)} />
            ) : fault ? (
              <path class="fault" d={cross(cx, cy, 6)} />
            ) : (
              <circle cx={cx} cy={cy} r="5.5" />
            )}
          </g>
        );
      })}
    </svg>
  );
}

function Message({
  arrow: { from, to, sent, taken, lost, text },
  step,
  x,
  y,
  end,
}: {
  readonly arrow: MessageArrow;
  readonly step: number;
  readonly x: (lane: string) => number;
  readonly y: (step: number) => number;
  readonly end: number;
}): ComponentChild {
  const [x1, y1] = [x(from), y(sent)];
  const reached = taken === null ? 0.45 : lost ? 0.72 : 1;
  const [fullX, fullY] = [x(to), taken === null ? Math.min(end, y1 + 2 * rowHeight) : y(taken)];
  const [x2, y2] = [x1 + (fullX - x1) * reached, y1 + (fullY - y1) * reached];
  const kind = taken === null ? "waiting" : lost ? "lost" : "received";
  const isNow = sent === step || taken === step;
  const when = sent > step ? "later" : isNow ? "now" : "";
  const fate = { waiting: ", still under way at the end", lost: ", lost", received: "" }[kind];
  return (
    <g class={`message ${kind} ${when}`}>
      <title>{capital(text) + fate}</title>
      <line
        x1={x1}
        y1={y1}
        x2={x2}
        y2={y2}
        {...(kind === "received" ? { "marker-end": `url(#tip-${isNow ? "now" : "received"})` } : {})}
      />
      {lost ? <path class="cut" d={cross(x2, y2, 5)} /> : null}
      <text x={x1 + (x2 - x1) * 0.42} y={y1 + (y2 - y1) * 0.42 - 4}>
        {typeOf(text)}
      </text>
    </g>
  );
}

function cross(x: number, y: number, size: number): string {
  return `M${x - size} ${y - size} L${x + size} ${y + size} M${x + size} ${y - size} L${x - size} ${y + size}`;
}

/**
 * A line between two lanes with a gap and two slashes. The gap is beside the first lane, so it never falls on a third
 * lane.
 */
function brokenLink(x1: number, x2: number, y: number): string {
  const side = Math.sign(x2 - x1);
  const [near, far] = [x1 + 14 * side, x1 + 22 * side];
  return `M${x1} ${y} H${near} m-3 7 l6 -14 M${x2} ${y} H${far} m-3 7 l6 -14`;
}

/** The first word, which is the message's type. The title has the rest. */
function typeOf(text: string): string {
  const [first = ""] = text.split(/[\s,(]/);
  return first.length > 12 ? `${first.slice(0, 11)}…` : first;
}
