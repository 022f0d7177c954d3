import type { ComponentChild } from "preact";
import type { TimelineView } from "./timeline.tsx";

const entries = [
  ["read", "read"],
  ["write", "write"],
  ["other", "session, sync"],
  ["fail", "fail"],
  ["info", "info (indeterminate)"],
] as const;

/** What the bars mean, and how to move the timeline. */
export function Legend({ bands, shades, messages, focus }: TimelineView): ComponentChild {
  return (
    <div class="legend">
      {entries.map(([kind, text]) => (
        <span key={kind}>
          <i class={`swatch ${kind}`} />
          {text}
        </span>
      ))}
      {bands.some(({ moments }) => moments.length > 0) ? <span>● event</span> : null}
      {messages.length > 0 ? <span>↓ message</span> : null}
      {shades.some(({ links = [] }) => links.length > 0) ? <span>✕ faulty link</span> : null}
      {focus !== undefined ? (
        <span>
          <i class="swatch moment" />
          the violation
        </span>
      ) : null}
      <span
        class="hint"
        title="Click to select, drag to move. Shift and drag zooms into a period. Enter selects the next operation."
      >
        Ctrl+wheel zooms
      </span>
    </div>
  );
}
