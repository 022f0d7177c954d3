import type { Event } from "../../../../model/history/index.ts";
import type { Scale } from "../history/scale.ts";

/** The shortest time that can fill the whole width, in ns. */
const spanMinNs = 1000;
/** The duration of an animated movement, one that the reader did not make by hand. */
const glideMs = 180;

/** A part of a run, in ns since its first event. */
export interface Period {
  readonly from: number;
  readonly to: number;
}

/** The period with a violation's evidence, and the moment of the violation. */
export interface Focus extends Period {
  readonly timeNs: number;
  /** The first event that the checker cannot explain. */
  readonly event?: Event;
}

/**
 * The visible part of a run, in ns since its start. Everything on the time axis follows it, so it all moves
 * together.
 */
export class TimeWindow {
  readonly scale: Scale;
  #from = 0;
  #to: number;
  #spanNs: number;
  readonly #followers = new Set<() => void>();
  /** The pending animation frame of `glideTo`. */
  #glide = 0;
  /** Where that animation will end. */
  #goal: Period | undefined;

  constructor(spanNs: number, scale: Scale) {
    this.scale = scale;
    this.#spanNs = Math.max(spanMinNs, spanNs);
    this.#to = this.#spanNs;
  }

  get from(): number {
    return this.#from;
  }

  get to(): number {
    return this.#to;
  }

  /** The length of the run. */
  get spanNs(): number {
    return this.#spanNs;
  }

  get isWhole(): boolean {
    return this.#from === 0 && this.#to === this.#spanNs;
  }

  /** Calls back after each change. Returns a function that unsubscribes. */
  follow(changed: () => void): () => void {
    this.#followers.add(changed);
    return () => void this.#followers.delete(changed);
  }

  /** The run has grown. A window that shows the whole run continues to do so. */
  grow(spanNs: number): void {
    if (spanNs <= this.#spanNs) return;
    const wasWhole = this.isWhole;
    this.#spanNs = spanNs;
    if (wasWhole) this.#to = spanNs;
    for (const changed of this.#followers) changed();
  }

  show(from: number, to: number): void {
    cancelAnimationFrame(this.#glide);
    this.#goal = undefined;
    this.#set(from, to);
  }

  /** Moves there in a few steps, so that the reader sees where the new position is. */
  glideTo(from: number, to: number): void {
    cancelAnimationFrame(this.#glide);
    if (matchMedia("(prefers-reduced-motion: reduce)").matches) {
      this.show(from, to);
      return;
    }
    this.#goal = { from, to };
    const begun = performance.now();
    const oldFrom = this.#from;
    const oldTo = this.#to;
    const step = (now: number): void => {
      const part = Math.min(1, Math.max(0, (now - begun) / glideMs));
      const eased = part * (2 - part);
      this.#set(oldFrom + (from - oldFrom) * eased, oldTo + (to - oldTo) * eased);
      if (part < 1) this.#glide = requestAnimationFrame(step);
      else this.#goal = undefined;
    };
    this.#glide = requestAnimationFrame(step);
  }

  /** Moves by this share of its width. A movement that is still under way counts as done. */
  glideBy(share: number): void {
    const { from, to } = this.#goal ?? this;
    const stepNs = Math.max(-from, Math.min(this.#spanNs - to, share * (to - from)));
    this.glideTo(from + stepNs, to + stepNs);
  }

  /** Shows `factor` times as much, and keeps one moment where it is. */
  zoom(factor: number, around: number): void {
    const { from, to } = this.#zoomed(factor, around);
    this.show(from, to);
  }

  /** Like `zoom`, with an animation. By default, it keeps the middle in place. */
  zoomSmoothly(factor: number, around: number = (this.#from + this.#to) / 2): void {
    const { from, to } = this.#zoomed(factor, around);
    this.glideTo(from, to);
  }

  #zoomed(factor: number, around: number): Period {
    return { from: around - (around - this.#from) * factor, to: around + (this.#to - around) * factor };
  }

  #set(from: number, to: number): void {
    const span = Math.max(spanMinNs, Math.min(this.#spanNs, to - from));
    this.#from = Math.max(0, Math.min(this.#spanNs - span, from));
    this.#to = this.#from + span;
    for (const changed of this.#followers) changed();
  }
}

const steps = [1, 2, 5];

/** Round times for an axis, at most this many, and a label for each. */
export function ticksOf(
  { from, to, scale }: TimeWindow,
  countMax: number,
): readonly { readonly at: number; readonly label: string }[] {
  const least = Math.max(scale.stepNs, (to - from) / Math.max(1, countMax));
  let unit = 1;
  while (unit * 10 < least) unit *= 10;
  const every = steps.map((step) => step * unit).find((step) => step >= least) ?? unit * 10;
  const ticks = [];
  for (let at = Math.ceil(from / every) * every; at <= to; at += every)
    ticks.push({ at, label: scale.timeText(at, every) });
  return ticks;
}
