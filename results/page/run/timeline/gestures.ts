import type { RefObject } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { axisOf, gutterOf } from "./drawing.ts";
import type { TimeWindow } from "./time-window.ts";

export interface CanvasPoint {
  /** In CSS pixels, within the canvas. */
  readonly x: number;
  readonly y: number;
}

export interface Gestures {
  readonly click?: (place: CanvasPoint) => void;
  /** Undefined when the pointer has left. */
  readonly hover?: (place: CanvasPoint | undefined, event: PointerEvent) => void;
  /** The rows follow a drag, by this many pixels. */
  readonly scroll?: (pixels: number) => void;
  /** The range being selected with Shift, in pixels; undefined once the selection ends. */
  readonly choose?: (part: { readonly from: number; readonly to: number } | undefined) => void;
}

/** A movement below this many pixels is a click. */
const dragMin = 4;

/**
 * Moves and zooms the time window by hand: drag to move, Shift and drag to zoom into a part, two fingers, the wheel with
 * Ctrl or sideways, and a double click.
 */
export function useGestures(
  canvas: RefObject<HTMLCanvasElement | null>,
  window: TimeWindow,
  gestures: Gestures,
): void {
  const latest = useRef(gestures);
  latest.current = gestures;
  useEffect(() => {
    const element = canvas.current;
    if (element === null) return undefined;
    const ends = new AbortController();
    const on = <Name extends keyof HTMLElementEventMap>(
      name: Name,
      act: (event: HTMLElementEventMap[Name]) => void,
    ): void => element.addEventListener(name, act, { signal: ends.signal, passive: false });
    const placeOf = (event: MouseEvent): CanvasPoint => {
      const { left, top } = element.getBoundingClientRect();
      return { x: event.clientX - left, y: event.clientY - top };
    };
    const timeAt = (x: number): number => axisOf(window, element.clientWidth).timeAt(x);
    const nsPerPixel = (): number =>
      (window.to - window.from) / (element.clientWidth - gutterOf(element.clientWidth));

    const fingers = new Map<number, CanvasPoint>();
    let begin: (CanvasPoint & { readonly isChoosing: boolean }) | undefined;
    let isDragging = false;
    on("pointerdown", (event) => {
      if (event.button !== 0) return;
      fingers.set(event.pointerId, placeOf(event));
      begin = { ...placeOf(event), isChoosing: event.shiftKey };
      isDragging = fingers.size > 1;
      element.setPointerCapture(event.pointerId);
    });
    on("pointermove", (event) => {
      const place = placeOf(event);
      const last = fingers.get(event.pointerId);
      if (last === undefined || begin === undefined) return latest.current.hover?.(place, event);
      if (!isDragging && Math.hypot(place.x - begin.x, place.y - begin.y) < dragMin) return;
      isDragging = true;
      latest.current.hover?.(undefined, event);
      fingers.set(event.pointerId, place);
      const others = [...fingers].filter(([id]) => id !== event.pointerId).map(([, other]) => other);
      if (begin.isChoosing) {
        latest.current.choose?.({ from: Math.min(begin.x, place.x), to: Math.max(begin.x, place.x) });
      } else if (others[0] !== undefined) {
        const [before, now] = [Math.abs(last.x - others[0].x), Math.abs(place.x - others[0].x)];
        window.zoom(Math.max(8, before) / Math.max(8, now), timeAt(others[0].x));
      } else {
        const moved = (last.x - place.x) * nsPerPixel();
        window.show(window.from + moved, window.to + moved);
        if (event.pointerType !== "touch") latest.current.scroll?.(last.y - place.y);
      }
    });
    on("pointerup", (event) => {
      fingers.delete(event.pointerId);
      const place = placeOf(event);
      if (begin !== undefined && !isDragging) latest.current.click?.(place);
      if (begin?.isChoosing === true && isDragging) {
        latest.current.choose?.(undefined);
        window.glideTo(timeAt(Math.min(begin.x, place.x)), timeAt(Math.max(begin.x, place.x)));
      }
      begin = undefined;
    });
    on("pointercancel", (event) => {
      fingers.delete(event.pointerId);
      begin = undefined;
      latest.current.choose?.(undefined);
    });
    on("pointerleave", (event) => latest.current.hover?.(undefined, event));
    on("dblclick", (event) => window.zoom(1 / 4, timeAt(placeOf(event).x), true));
    on("wheel", (event) => {
      const isSideways = Math.abs(event.deltaX) > Math.abs(event.deltaY) || event.shiftKey;
      if (event.ctrlKey || event.metaKey) window.zoom(1.002 ** event.deltaY, timeAt(placeOf(event).x));
      else if (isSideways) {
        const moved = (event.deltaX || event.deltaY) * nsPerPixel();
        window.show(window.from + moved, window.to + moved);
      } else return;
      event.preventDefault();
    });
    return () => ends.abort();
  }, [window]);
}
