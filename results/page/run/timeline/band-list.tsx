import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { formatCount } from "../../common/format.ts";
import { Data } from "../../common/text.tsx";
import type { TimelineView } from "./timeline.tsx";

const linesMax = 500;

/** What the rows above the operations show, as text that needs no mouse and can be copied. */
export function BandList(scene: TimelineView): ComponentChild {
  const [isOpen, setOpen] = useState(false);
  const lines = isOpen ? linesOf(scene) : [];
  return (
    <details onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>Faults, servers and messages in view, as text</summary>
      <div class="scroll mono" tabIndex={0}>
        {lines.slice(0, linesMax).map((line, index) => (
          <div key={index}>
            <Data text={line} />
          </div>
        ))}
      </div>
      {lines.length > linesMax ? (
        <p class="note">Zoom in to see the other {formatCount(lines.length - linesMax)}.</p>
      ) : null}
    </details>
  );
}

function linesOf({ bands, messages, window }: TimelineView): readonly string[] {
  const ofBands = bands.flatMap(({ label: name, spans, moments }) =>
    [...spans, ...moments.map(({ at, label }) => ({ from: at, to: at, label }))]
      .filter(({ from, to }) => to >= window.from && from <= window.to)
      .map(({ from, label }) => ({ at: from, text: `${name}: ${label}` })),
  );
  const sent = messages
    .filter(({ timeNs }) => timeNs >= window.from && timeNs <= window.to)
    .map(({ timeNs, from, to, label }) => ({
      at: timeNs,
      text: `${from} to ${to}: ${label}`,
    }));
  return [...ofBands, ...sent]
    .toSorted((one, other) => one.at - other.at)
    .map(({ at, text }) => `${window.scale.timeText(at, 1e3)} ${text}`);
}
