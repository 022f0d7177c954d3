import type { ComponentChild } from "preact";
import type { Storyboard } from "../../election/index.ts";
import { useKeys } from "../common/keyboard.ts";
import { setParameters } from "../common/route.ts";
import { type Tab, Tabs } from "../common/tabs.tsx";
import type { DiagramRow } from "./path.ts";
import { Steps } from "./steps.tsx";
import "./workspace.css";

/** The step that an address names, or else the last, which shows what the headline says. */
export function stepOf(last: number, parameters: URLSearchParams): number {
  const given = Number(parameters.get("step") ?? last);
  return Number.isInteger(given) && given >= 0 ? Math.min(given, last) : last;
}

export function chooseStep(step: number): void {
  setParameters({ step });
}

/** Lets the arrow keys, Home and End choose a number from 0 to `last`. */
function useStepKeys(at: number, last: number, choose: (at: number) => void): void {
  const go = (wanted: number) => (): void => choose(Math.max(0, Math.min(last, wanted)));
  useKeys({
    ArrowDown: go(at + 1),
    ArrowRight: go(at + 1),
    ArrowUp: go(at - 1),
    ArrowLeft: go(at - 1),
    Home: go(0),
    End: go(last),
  });
}

/**
 * Three panes that stay in step: the steps in words, their diagram, and `tabs` about the chosen step. `below`
 * follows the steps.
 */
export function Panes({
  board,
  rows,
  parameters,
  tabs,
  below,
}: {
  readonly board: Storyboard;
  readonly rows: readonly DiagramRow[];
  readonly parameters: URLSearchParams;
  readonly tabs: readonly (Tab | false)[];
  readonly below?: ComponentChild;
}): ComponentChild {
  const last = board.frames.length - 1;
  const step = stepOf(last, parameters);
  useStepKeys(step, last, chooseStep);
  return (
    <div class="workspace">
      <div class="pane">
        <Steps
          board={board}
          rows={rows}
          step={step}
          chooseRow={(row) => "step" in rows[row]! && chooseStep(rows[row].step)}
          head={<Controls step={step} last={last} />}
        />
        {below}
      </div>
      <div class="pane state-pane">
        <Tabs parameter="pane" parameters={parameters} tabs={tabs} />
      </div>
    </div>
  );
}

function Controls({ step, last }: { readonly step: number; readonly last: number }): ComponentChild {
  return (
    <div class="step-controls">
      <button
        type="button"
        aria-label="back"
        title="Back (left arrow key)"
        disabled={step === 0}
        onClick={() => chooseStep(step - 1)}
      >
        ◂
      </button>
      <button
        type="button"
        aria-label="forward"
        title="Forward (right arrow key)"
        disabled={step === last}
        onClick={() => chooseStep(step + 1)}
      >
        ▸
      </button>
      <output>
        Step {step} of {last}
      </output>
      <input
        type="range"
        min="0"
        max={last}
        value={step}
        aria-label="step"
        onInput={(event) => chooseStep(Number(event.currentTarget.value))}
      />
    </div>
  );
}
