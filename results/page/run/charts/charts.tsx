import * as Plot from "@observablehq/plot";
import type { ComponentChild } from "preact";
import { useEffect, useRef } from "preact/hooks";
import type { Span } from "../timeline/bands.ts";
import { gutterOf } from "../timeline/drawing.ts";
import { outcomes, noLane } from "../timeline/lanes.ts";
import type { TimelineView } from "../timeline/timeline.tsx";
import { lengthText } from "../history/scale.ts";
import type { TimeWindow } from "../timeline/time-window.ts";
import { quantiles, ratesOf, type Bin } from "./rates.ts";
import "./charts.css";

/**
 * One line for each of the `quantiles`, in the same order. The colours are violet, grey, yellow and black,
 * which people with red-green colour blindness can distinguish.
 */
const lines = [
  { name: "median", colour: "var(--other)" },
  { name: "p95", colour: "var(--fail)" },
  { name: "p99", colour: "var(--info)" },
  { name: "max", colour: "var(--ink)" },
] as const;
const colourOfOutcome = { ok: "var(--follows)", fail: "var(--fail)", info: "var(--info)" } as const;

/** While the visible period (`window`) moves, the charts are drawn this often. */
const everyMs = 120;
/** With more operations than this, drawing the charts during a movement would make the timeline stutter. */
const operationsMax = 100_000;
/** So the charts of such a history wait until the window has rested this long. */
const restMs = 400;

/** Latency and rate of the operations that pass the filters, on the same time axis as the timeline above. */
export function Charts({ history, lanes, window, shades }: TimelineView): ComponentChild {
  const box = useRef<HTMLDivElement>(null);
  useEffect(() => {
    let timer: ReturnType<typeof setTimeout> | undefined;
    const draw = (): void => {
      timer = undefined;
      const element = box.current;
      if (element === null) return;
      const bins = ratesOf(history.operations, window, (row) => lanes.laneOf[row] !== noLane);
      const frame = { width: element.clientWidth, window, shades };
      element.replaceChildren(latencyChart(bins, frame), rateChart(bins, frame));
      element.removeAttribute("aria-busy");
    };
    const isLarge = history.operations.count > operationsMax;
    const scheduleDraw = (): void => {
      box.current?.setAttribute("aria-busy", "true");
      if (isLarge) {
        clearTimeout(timer);
        timer = setTimeout(draw, restMs);
      } else {
        timer ??= setTimeout(draw, everyMs);
      }
    };
    draw();
    const unfollow = window.follow(scheduleDraw);
    const sizes = new ResizeObserver(scheduleDraw);
    sizes.observe(box.current!);
    return () => {
      clearTimeout(timer);
      unfollow();
      sizes.disconnect();
    };
  }, [history, lanes, window, shades]);
  return (
    <figure class="rates">
      <figcaption>
        <span class="legend">
          Latency:
          {lines.map(({ name, colour }) => (
            <Swatch key={name} name={name} colour={colour} />
          ))}
        </span>
        <span class="legend">
          Operations per second:
          {outcomes.map((name) => (
            <Swatch key={name} name={name} colour={colourOfOutcome[name]} />
          ))}
        </span>
      </figcaption>
      <div ref={box} aria-hidden="true" />
    </figure>
  );
}

function Swatch({ name, colour }: { readonly name: string; readonly colour: string }): ComponentChild {
  return (
    <span>
      <i style={{ background: colour }} />
      {name}
    </span>
  );
}

interface Frame {
  readonly width: number;
  readonly window: TimeWindow;
  readonly shades: readonly Span[];
}

/** An axis ends at this multiple of the highest value. */
const headroom = { latency: 1.15, rate: 1.05 };

function latencyChart(bins: readonly Bin[], frame: Frame): Element {
  const points = bins.flatMap(({ middleNs, latencies }) =>
    quantiles.map((_, line) => ({ at: middleNs, ...lines[line]!, ns: latencies[line]! })),
  );
  const known = points.map(({ ns }) => ns).filter((ns) => !Number.isNaN(ns));
  // The axis spans at least one doubling. Without any latency, it begins at 1 ms.
  const low = known.length === 0 ? 1e6 : Math.min(...known);
  const high = Math.max(2 * low, ...known) * headroom.latency;
  return chart(frame, {
    ariaLabel: "latency",
    height: 110,
    y: { type: "log", label: null, ticks: 3, tickFormat: lengthText, domain: [low, high] },
    marks: [
      ...faultShades(frame, low, high),
      Plot.line(points, { x: "at", y: "ns", z: "name", stroke: "colour", strokeWidth: 1.4 }),
      // A point between two gaps would be an invisible line.
      Plot.dot(points, { x: "at", y: "ns", fill: "colour", r: 1.1 }),
    ],
  });
}

function rateChart(bins: readonly Bin[], frame: Frame): Element {
  const areas = bins.flatMap(({ middleNs, rates }) =>
    outcomes.map((name) => ({ at: middleNs, name, colour: colourOfOutcome[name], rate: rates[name] })),
  );
  const most = Math.max(1, ...bins.map(({ rates: { ok, fail, info } }) => ok + fail + info)) * headroom.rate;
  return chart(frame, {
    ariaLabel: "operations per second",
    height: 70,
    y: { label: null, ticks: 2, domain: [0, most] },
    marks: [
      ...faultShades(frame, 0, most),
      Plot.areaY(
        areas,
        Plot.stackY({
          x: "at",
          y: "rate",
          z: "name",
          fill: "colour",
          fillOpacity: 0.8,
          curve: "step",
          order: [...outcomes],
        }),
      ),
    ],
  });
}

function faultShades({ window, shades }: Frame, low: number, high: number): readonly Plot.Markish[] {
  const seenSpans = shades.filter(({ from, to }) => to >= window.from && from <= window.to);
  return [
    Plot.rect(seenSpans, {
      x1: "from",
      x2: "to",
      y1: low,
      y2: high,
      fillOpacity: 0.13,
      clip: true,
      fill: ({ colour }: Span) => `var(${colour}, var(--fault))`,
    }),
  ];
}

function chart({ width, window }: Frame, options: Plot.PlotOptions): Element {
  return Plot.plot({
    width,
    marginLeft: gutterOf(width),
    marginRight: 0,
    marginTop: 6,
    marginBottom: 4,
    x: { axis: null, domain: [window.from, window.to] },
    color: { type: "identity" },
    style: { background: "none", fontSize: "11px", color: "var(--soft)" },
    ...options,
  });
}
