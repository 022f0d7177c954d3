import type { ComponentChild } from "preact";

const entries = [
  ["read", "read"],
  ["write", "write"],
  ["other", "session, sync"],
  ["fail", "failed"],
  ["info", "unknown outcome"],
] as const;

/** What the bars mean, and how to move the timeline. */
export function Legend({
  hasMessages,
  hasViolation,
}: {
  readonly hasMessages: boolean;
  readonly hasViolation: boolean;
}): ComponentChild {
  return (
    <div class="legend">
      {entries.map(([kind, text]) => (
        <span key={kind}>
          <i class={`swatch ${kind}`} />
          {text}
        </span>
      ))}
      <span>● a line of a log</span>
      {hasMessages ? <span>↓ a message</span> : null}
      {hasViolation ? (
        <span>
          <i class="swatch moment" />
          the violation
        </span>
      ) : null}
      <span class="hint" title="Shift and drag chooses a part. A click or Enter shows an operation.">
        Drag to move, Ctrl and wheel to zoom
      </span>
    </div>
  );
}
