import type { RefObject } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { axisOf, gutterOf } from "./drawing.ts";
import type { TimeWindow } from "./time-window.ts";

export interface CanvasPoint {
  /** In CSS pixels, within the canvas. */
  readonly x: number;
  readonly y: number;
}

/** A horizontal range within the canvas. */
export interface PixelRange {
  readonly from: number;
  readonly to: number;
}

export interface Gestures {
  readonly click?: (place: CanvasPoint) => void;
  /** Undefined when the pointer has left. */
  readonly hover?: (place: CanvasPoint | undefined, event: PointerEvent) => void;
  /** The rows follow a drag, by this many pixels. */
  readonly scroll?: (pixels: number) => void;
  /** The range being selected with Shift, in pixels; undefined once the selection ends. */
  readonly markRange?: (range: PixelRange | undefined) => void;
}

/** A movement below this many pixels is a click. */
const dragMin = 4;
/** Fingers count as at least this many pixels apart, so that the zoom factor stays bounded. */
const pinchMin = 8;
const zoomPerWheelPixel = 1.002;

/**
 * Moves and zooms the time window by hand: drag to move, Shift and drag to zoom into a part, two fingers, the
 * wheel with Ctrl or sideways, and a double click.
 */
export function useGestures(
  canvas: RefObject<HTMLCanvasElement | null>,
  window: TimeWindow,
  gestures: Gestures,
): void {
  // Each render brings new callbacks. The tracker reads them through this ref, so a render does not end a
  // drag.
  const latest = useRef(gestures);
  latest.current = gestures;
  useEffect(() => {
    const element = canvas.current;
    if (element === null) return undefined;
    // The listeners are not passive, so that `wheel` can keep the browser from zooming the page.
    const ends = new AbortController();
    const on = <Name extends keyof HTMLElementEventMap>(
      name: Name,
      act: (event: HTMLElementEventMap[Name]) => void,
    ): void => element.addEventListener(name, act, { signal: ends.signal, passive: false });

    const tracker = new GestureTracker(element, window, latest);
    on("pointerdown", (event) => tracker.press(event));
    on("pointermove", (event) => tracker.move(event));
    on("pointerup", (event) => tracker.release(event));
    on("pointercancel", (event) => tracker.cancel(event));
    on("pointerleave", (event) => latest.current.hover?.(undefined, event));
    on("dblclick", (event) => tracker.doubleClick(event));
    on("wheel", (event) => tracker.wheel(event));
    return () => ends.abort();
  }, [window]);
}

/** A press becomes a drag once the pointer has moved far enough. An earlier release is a click. */
type GestureState =
  | { readonly phase: "idle" }
  | {
      readonly phase: "pressed" | "dragging";
      readonly start: CanvasPoint;
      /** True if Shift was held at the start. The drag then selects a range, and does not move the window. */
      readonly marksRange: boolean;
    };

/** Recognises clicks, drags and pinches in the pointer events of one canvas. */
class GestureTracker {
  readonly #canvas: HTMLCanvasElement;
  readonly #window: TimeWindow;
  readonly #gestures: { readonly current: Gestures };
  /** The last position of each pressed pointer, by its id. */
  readonly #pointers = new Map<number, CanvasPoint>();
  #state: GestureState = { phase: "idle" };

  constructor(canvas: HTMLCanvasElement, window: TimeWindow, gestures: { readonly current: Gestures }) {
    this.#canvas = canvas;
    this.#window = window;
    this.#gestures = gestures;
  }

  press(event: PointerEvent): void {
    if (event.button !== 0) return;
    const point = this.#locate(event);
    this.#pointers.set(event.pointerId, point);
    // A second finger begins a pinch at once, so lifting it is never a click.
    const phase = this.#pointers.size > 1 ? "dragging" : "pressed";
    this.#state = { phase, start: point, marksRange: event.shiftKey };
    this.#canvas.setPointerCapture(event.pointerId);
  }

  move(event: PointerEvent): void {
    const { hover, markRange, scroll } = this.#gestures.current;
    const point = this.#locate(event);
    const state = this.#state;
    const last = this.#pointers.get(event.pointerId);
    if (last === undefined || state.phase === "idle") return hover?.(point, event);
    const { start, marksRange } = state;
    if (state.phase === "pressed" && Math.hypot(point.x - start.x, point.y - start.y) < dragMin) return;

    this.#state = { phase: "dragging", start, marksRange };
    hover?.(undefined, event);
    this.#pointers.set(event.pointerId, point);

    const secondFinger = [...this.#pointers.values()].find((pointer) => pointer !== point);
    if (marksRange) {
      markRange?.(rangeBetween(start, point));
    } else if (secondFinger !== undefined) {
      const distance = ({ x }: CanvasPoint): number => Math.max(pinchMin, Math.abs(x - secondFinger.x));
      // The time under the other finger stays in place. Spreading the fingers shortens the visible period.
      this.#window.zoom(distance(last) / distance(point), this.#timeAt(secondFinger.x));
    } else {
      this.#pan(last.x - point.x);
      // The browser itself scrolls for a finger (`touch-action: pan-y`).
      if (event.pointerType !== "touch") scroll?.(last.y - point.y);
    }
  }

  release(event: PointerEvent): void {
    const point = this.#locate(event);
    const state = this.#state;
    this.cancel(event);

    if (state.phase === "pressed") {
      this.#gestures.current.click?.(point);
    } else if (state.phase === "dragging" && state.marksRange) {
      const { from, to } = rangeBetween(state.start, point);
      this.#window.glideTo(this.#timeAt(from), this.#timeAt(to));
    }
  }

  cancel(event: PointerEvent): void {
    this.#pointers.delete(event.pointerId);
    this.#state = { phase: "idle" };
    this.#gestures.current.markRange?.(undefined);
  }

  doubleClick(event: MouseEvent): void {
    this.#window.zoomSmoothly(1 / 4, this.#timeAt(this.#locate(event).x));
  }

  wheel(event: WheelEvent): void {
    const isZoom = event.ctrlKey || event.metaKey;
    const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
    if (!isZoom && !isSideways) return;

    event.preventDefault();
    if (isZoom) this.#window.zoom(zoomPerWheelPixel ** event.deltaY, this.#timeAt(this.#locate(event).x));
    // With Shift, a browser may report the movement on either axis.
    else this.#pan(event.deltaX || event.deltaY);
  }

  #pan(pixels: number): void {
    const { from, to } = this.#window;
    const width = this.#canvas.clientWidth;
    const movedNs = (pixels * (to - from)) / (width - gutterOf(width));
    this.#window.show(from + movedNs, to + movedNs);
  }

  #locate(event: MouseEvent): CanvasPoint {
    const { left, top } = this.#canvas.getBoundingClientRect();
    return { x: event.clientX - left, y: event.clientY - top };
  }

  #timeAt(x: number): number {
    return axisOf(this.#window, this.#canvas.clientWidth).timeAt(x);
  }
}

function rangeBetween(a: CanvasPoint, b: CanvasPoint): PixelRange {
  return { from: Math.min(a.x, b.x), to: Math.max(a.x, b.x) };
}
