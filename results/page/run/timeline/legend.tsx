import type { ComponentChild } from "preact";

const entries = [
  ["read", "read"],
  ["write", "write"],
  ["other", "session, sync"],
  ["fail", "failed: certainly did not happen"],
  ["info", "info: nobody knows whether it happened"],
] as const;

/** What the bars mean, and how to move the timeline. */
export function Legend({ hasMessages }: { readonly hasMessages: boolean }): ComponentChild {
  return (
    <div class="legend">
      {entries.map(([kind, text]) => (
        <span key={kind}>
          <i class={`swatch ${kind}`} />
          {text}
        </span>
      ))}
      <span>● a notable line of a log</span>
      {hasMessages ? <span>↓ a message between servers; zoom in to see them</span> : null}
      <span class="hint">
        Drag to move, Ctrl and wheel to zoom, Shift and drag to choose a part, click or Enter for details
      </span>
    </div>
  );
}
