import type { ComponentChild, RefObject } from "preact";
import { useEffect, useLayoutEffect, useMemo, useReducer, useRef, useState } from "preact/hooks";
import { formatZxid } from "../../../../model/zxid.ts";
import { formatCount } from "../../common/format.ts";
import { visible } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import { describeTiming, OperationTexts } from "../history/operation-texts.ts";
import type { Arrow, Band, Span } from "./bands.ts";
import { drawArrows, drawLinks, seenArrows } from "./draw-arrows.ts";
import { axisHeight, bandHeight, drawBands, drawGrid, drawMoment, drawViolation } from "./draw-bands.ts";
import { drawOperations, lanesInView, type VisibleRows } from "./draw-operations.ts";
import { axisOf, drawText, gutterOf, type Sheet, useDrawing } from "./drawing.ts";
import { useGestures, type CanvasPoint, type PixelRange } from "./gestures.ts";
import { fewLanesMax, type Lanes, operationAt, noLane } from "./lanes.ts";
import { Overview } from "./overview.tsx";
import { type Focus, type TimeWindow } from "./time-window.ts";
import { type Moment, selectOperation, selectTime } from "../history/moment.ts";
import { noRow, unknownZxid } from "../history/operations.ts";
import "./timeline.css";

/** The height of the part with the operations, in pixels. More rows can be scrolled. */
const heightMax = 232;
/** Up to `fewLanesMax` lanes fit into that height with more room. */
const laneHeights = { few: 26, many: 19 };
/** The room beside a lane's name, for the number of an operation. */
const badgeRoom = 20;
/** A tooltip lists this many messages. */
const tipMessagesMax = 8;
/** The pointer hits anything within this distance. */
const reachPixels = 5;

/** What the timeline shows. */
export interface TimelineView {
  readonly history: History;
  readonly lanes: Lanes;
  readonly bands: readonly Band[];
  /** The roles of clients that have no part in the proof. Above the lanes, they would push it out of view. */
  readonly bandsBelow: readonly Band[];
  /** Messages between the servers among the bands, in order of time. */
  readonly messages: readonly Arrow[];
  /** The faults, which shade everything below. */
  readonly shades: readonly Span[];
  readonly window: TimeWindow;
  /** The operations of the violation, with their numbers. */
  readonly marked: ReadonlyMap<number, number>;
  /** When the violation happened; undefined if that is not known. */
  readonly focus: Focus | undefined;
  readonly moment: Moment;
  /** The row of the selected operation; `noRow` for none. */
  readonly selected: number;
  /** 1 for each operation that the search has found; undefined if there is no search. */
  readonly searchHits: Uint8Array | undefined;
}

/** The operations of a run as bars on a time axis, with the faults above them and the whole run below. */
export function Timeline(view: TimelineView): ComponentChild {
  const { history, lanes } = view;
  // Scrolling and the arrival of an operation's text change no state, so this counter forces a render.
  const [, nextRound] = useReducer((round: number) => round + 1, 0);
  const redraw = (): void => nextRound(undefined);
  const texts = useMemo(() => new OperationTexts(history, redraw), [history]);
  const [tip, setTip] = useState<Tip>();

  // The box that shows a drag with Shift. Its style is set directly, so that a movement redraws no canvas.
  const rangeBox = useRef<HTMLDivElement>(null);
  const markRange = (range: PixelRange | undefined): void => {
    const { style } = rangeBox.current!;
    style.display = range === undefined ? "none" : "block";
    if (range === undefined) return;
    style.left = `${range.from}px`;
    style.width = `${range.to - range.from}px`;
  };

  return (
    <div class="timeline">
      <BandCanvas view={view} markRange={markRange} setTip={setTip} />
      {lanes.labels.length === 0 ? <p class="none">No operation matches.</p> : null}
      <OperationCanvas view={view} markRange={markRange} setTip={setTip} texts={texts} redraw={redraw} />
      {view.bandsBelow.length === 0 ? null : (
        <BandCanvas
          view={{ ...view, bands: view.bandsBelow, messages: [] }}
          markRange={markRange}
          setTip={setTip}
        />
      )}
      <div class="choice" ref={rangeBox} />
      <Overview {...view} />
      {tip === undefined ? null : <TipBox tip={tip} history={history} texts={texts} />}
    </div>
  );
}

interface CanvasProps {
  readonly view: TimelineView;
  readonly markRange: (range: PixelRange | undefined) => void;
  readonly setTip: (tip: Tip | undefined) => void;
}

/** The time axis, the faults, the servers' roles and their messages. */
function BandCanvas({ view, markRange, setTip }: CanvasProps): ComponentChild {
  const { bands, messages, window, focus, moment } = view;
  const canvas = useDrawing(window, (sheet) => {
    drawArrows(sheet, messages, bands, window);
    drawBands(sheet, bands, window);
    drawLinks(sheet, bands, window);
    drawViolation(sheet, window, focus, axisHeight);
    drawMoment(sheet, window, moment, axisHeight);
  });
  useGestures(canvas, window, {
    markRange,
    click: (point) => selectTimeAt(point, window, canvas.current!.clientWidth),
    hover(point, event) {
      const text = point === undefined ? "" : bandText(view, canvas.current!.clientWidth, point);
      setTip(text === "" ? undefined : { x: event.clientX, y: event.clientY, text });
    },
  });
  return (
    <canvas
      ref={canvas}
      style={{ height: `${axisHeight + bands.length * bandHeight}px` }}
      aria-hidden="true"
    />
  );
}

interface OperationCanvasProps extends CanvasProps {
  readonly texts: OperationTexts;
  readonly redraw: () => void;
}

/** The lanes of operations. The canvas stays in place while they scroll, and draws only the visible ones. */
function OperationCanvas({ view, markRange, setTip, texts, redraw }: OperationCanvasProps): ComponentChild {
  const { history, lanes, window } = view;
  const laneHeight = lanes.labels.length <= fewLanesMax ? laneHeights.few : laneHeights.many;
  const fullHeight = lanes.labels.length * laneHeight + 4;
  const height = Math.min(heightMax, fullHeight);
  const scroller = useLaneScroller(view, laneHeight);
  const visibleRows = (): VisibleRows => {
    const scrolled = scroller.current?.scrollTop ?? 0;
    const first = Math.floor(scrolled / laneHeight);
    return { first, top: first * laneHeight - scrolled, laneHeight };
  };
  const canvas = useDrawing(window, (sheet) => drawLanes(sheet, view, visibleRows(), texts));

  const operationUnder = ({ x, y }: CanvasPoint): number => {
    const { first, top } = visibleRows();
    const width = canvas.current!.clientWidth;
    if (x < gutterOf(width)) return noRow;
    const lane = first + Math.floor((y - top) / laneHeight);
    const { timeAt } = axisOf(window, width);
    const reachNs = timeAt(reachPixels) - timeAt(0);
    return operationAt(lanes, lane, timeAt(x), reachNs);
  };
  useGestures(canvas, window, {
    markRange,
    scroll: (pixels) => scroller.current?.scrollBy(0, pixels),
    click(point) {
      const operation = operationUnder(point);
      if (operation === noRow) selectTimeAt(point, window, canvas.current!.clientWidth);
      else selectOperation(history, operation, { asNewPage: true });
    },
    hover(point, event) {
      const operation = point === undefined ? noRow : operationUnder(point);
      setTip(operation === noRow ? undefined : { x: event.clientX, y: event.clientY, operation });
    },
  });

  return (
    <div
      class="rows"
      ref={scroller}
      style={{ height: `${height}px` }}
      tabIndex={0}
      role="group"
      aria-label={`${formatCount(lanes.operations.length)} operations in ${lanes.labels.length} rows. Arrow keys move, plus and minus zoom, Home shows the whole run, Enter selects the next operation.`}
      onKeyDown={(event) => handleKey(event, view)}
      onScroll={redraw}
    >
      <div style={{ height: `${fullHeight}px` }}>
        <canvas ref={canvas} style={{ height: `${height}px` }} />
      </div>
    </div>
  );
}

function selectTimeAt({ x }: CanvasPoint, window: TimeWindow, width: number): void {
  if (x >= gutterOf(width)) selectTime(axisOf(window, width).timeAt(x));
}

function drawLanes(sheet: Sheet, view: TimelineView, rows: VisibleRows, texts: OperationTexts): void {
  const { lanes, window, shades, focus, moment } = view;
  const { laneHeight } = rows;
  const { context, colour } = sheet;
  drawGrid(sheet, window, shades);
  drawViolation(sheet, window, focus);
  context.fillStyle = colour("--soft");
  for (const { lane, y } of lanesInView(sheet, lanes, rows)) {
    // Paths differ at their ends: "/a/b/c" becomes "…/c".
    const label = lanes.labels[lane]!.replace(/^\/.*\//s, "…/");
    drawText(context, visible(label), 0, y + laneHeight / 2, gutterOf(sheet.width) - badgeRoom);
  }
  if (lanes.raisedCount > rows.first)
    context.fillRect(0, rows.top + (lanes.raisedCount - rows.first) * laneHeight - 0.5, sheet.width, 1);
  drawOperations(sheet, { ...view, textOf: (operation) => texts.textOf(operation) }, rows);
  drawMoment(sheet, window, moment);
}

/** The selected operation, or else the violation's last one, or else the first one from its time on. */
function operationToReveal({ history, marked, focus, selected }: TimelineView): number {
  if (selected !== noRow) return selected;
  const lastMarked = [...marked.keys()].at(-1);
  if (lastMarked !== undefined) return lastMarked;
  if (focus === undefined) return noRow;
  // Without a match, `findIndex` gives -1, which is `noRow`.
  return history.operations.invocation.findIndex((_, row) => history.operations.start(row) >= focus.timeNs);
}

/** A ref for the element in which the lanes scroll. The hook brings `operationToReveal` into view. */
function useLaneScroller(view: TimelineView, laneHeight: number): RefObject<HTMLDivElement | null> {
  const { lanes, selected } = view;
  const scroller = useRef<HTMLDivElement>(null);
  useEffect(() => {
    const isAtProof = selected === noRow && lanes.raisedCount > 0;
    // `noRow` has no entry in `laneOf`.
    const lane = isAtProof ? 0 : (lanes.laneOf[operationToReveal(view)] ?? noLane);
    const box = scroller.current;
    if (lane === noLane || box === null) return;
    const y = lane * laneHeight;
    if (y < box.scrollTop || y + laneHeight > box.scrollTop + box.clientHeight)
      box.scrollTop = y - box.clientHeight / 2;
  }, [selected, lanes]);
  // A scroll bar that takes room would shorten the time axis of the lanes, so it goes into the margin.
  useLayoutEffect(() => {
    const box = scroller.current!;
    box.style.marginRight = `${box.clientWidth - box.offsetWidth}px`;
  }, [lanes]);
  return scroller;
}

function handleKey(event: KeyboardEvent, view: TimelineView): void {
  const { window } = view;
  const actions: { readonly [key: string]: () => void } = {
    ArrowLeft: () => window.glideBy(-1 / 4),
    ArrowRight: () => window.glideBy(1 / 4),
    "+": () => window.zoomSmoothly(0.5),
    "-": () => window.zoomSmoothly(2),
    Home: () => window.glideTo(0, window.spanNs),
    Enter: () => selectOperation(view.history, nextVisibleOperation(view)),
  };
  const action = event.ctrlKey || event.altKey || event.metaKey ? undefined : actions[event.key];
  if (action === undefined) return;
  event.preventDefault();
  action();
}

/** The first operation after the selected one that is in view and passes the filters; `noRow` at the end. */
function nextVisibleOperation({ history, lanes, window, selected }: TimelineView): number {
  const { start, end, invocation } = history.operations;
  const isVisible = (row: number): boolean =>
    lanes.laneOf[row] !== noLane && end(row) >= window.from && start(row) <= window.to;
  return invocation.findIndex((_, row) => row > selected && isVisible(row));
}

/** A tooltip at a point of the browser's window: about an operation, or with a text about the bands. */
type Tip = { readonly x: number; readonly y: number } & (
  | { readonly operation: number }
  | { readonly text: string }
);

/** The tooltip for a point among the bands: the messages, spans and moments near it. "" if there are none. */
function bandText({ bands, messages, window }: TimelineView, width: number, { x, y }: CanvasPoint): string {
  const band = bands[Math.floor((y - axisHeight) / bandHeight)];
  if (y < axisHeight || band === undefined || x < gutterOf(width)) return "";
  const { timeAt } = axisOf(window, width);
  const at = timeAt(x);
  const reach = timeAt(reachPixels) - timeAt(0);
  const spans = band.spans.filter(({ from, to }) => from - reach <= at && at <= to + reach);
  const moments = band.moments.filter((moment) => Math.abs(moment.at - at) <= reach);
  const arrows = seenArrows(messages, window).filter(
    (arrow) => (arrow.from === band.label || arrow.to === band.label) && Math.abs(arrow.timeNs - at) <= reach,
  );
  return [
    ...arrows
      .slice(0, tipMessagesMax)
      .map(
        (arrow) =>
          `${window.scale.timeText(arrow.timeNs, 1e3)}: ${arrow.from} to ${arrow.to}: ${arrow.label}`,
      ),
    ...spans.map(
      ({ label, from, to }) =>
        `${label}\n${window.scale.timeText(from, 1e6)} to ${window.scale.timeText(to, 1e6)}`,
    ),
    ...moments.map((moment) => `${window.scale.timeText(moment.at, 1e6)}: ${moment.label}`),
  ].join("\n");
}

function TipBox(props: {
  readonly tip: Tip;
  readonly history: History;
  readonly texts: OperationTexts;
}): ComponentChild {
  const { tip, history, texts } = props;
  const isLeft = tip.x > innerWidth / 2;
  const style = {
    top: `${tip.y + 16}px`,
    ...(isLeft ? { right: `${innerWidth - tip.x + 8}px` } : { left: `${tip.x + 12}px` }),
  };
  return (
    <div class="tip" style={style} role="tooltip">
      {"text" in tip ? visible(tip.text) : operationText(tip.operation, history, texts)}
    </div>
  );
}

function operationText(operation: number, history: History, texts: OperationTexts): string {
  const { process, server, zxid } = history.operations;
  const where = history.servers.at(server(operation));
  const origin = [`process ${visible(history.processes.at(process(operation)))}`];
  if (where !== "") origin.push(visible(where));
  if (zxid[operation] !== unknownZxid) origin.push(`zxid ${formatZxid(zxid[operation]!)}`);

  return [texts.textOf(operation), describeTiming(history, operation), origin.join(", ")].join("\n");
}
