import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import type { Picture } from "../../../model/index.ts";
import { useKeys } from "../common/keyboard.ts";
import { setParameters } from "../common/route.ts";
import { StatePicture } from "../common/state-picture.tsx";
import { Tabs } from "../common/tabs.tsx";
import { Data } from "../common/text.tsx";
import { defaultPictures } from "./default-picture.ts";
import { Expression } from "./expressions.tsx";
import { rowsOf, wordsAt, type ShownPath } from "./path.ts";
import { Properties } from "./properties.tsx";
import { Changes, StateTable, unchangedVariables, VariableChoice } from "./state.tsx";
import { Steps } from "./steps.tsx";
import "./workspace.css";

/** The step that an address names; the last one by default, because that is where things went wrong. */
function stepOf(shown: ShownPath, parameters: URLSearchParams): number {
  const last = shown.path.steps.length;
  const given = Number(parameters.get("step") ?? last);
  return Number.isInteger(given) && given >= 0 ? Math.min(given, last) : last;
}

/** The picture of each state of a path: the model's own, or else its variables. */
export function picturesOf(shown: ShownPath): readonly Picture[] {
  return shown.details?.pictures ?? defaultPictures(shown.path);
}

/** Lets the arrow keys, Home and End choose a number from 0 to `last`. */
export function useStepKeys(at: number, last: number, choose: (at: number) => void): void {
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
 * A path in three panes that stay in step: its steps in words, its diagram, and the state after the chosen step. `choices`
 * stands below the steps.
 */
export function Workspace({
  shown,
  parameters,
  choices,
}: {
  readonly shown: ShownPath;
  readonly parameters: URLSearchParams;
  readonly choices?: ((step: number) => ComponentChild) | undefined;
}): ComponentChild {
  const last = shown.path.steps.length;
  const step = stepOf(shown, parameters);
  const choose = (wanted: number): void => setParameters({ step: wanted });
  useStepKeys(step, last, choose);
  const rows = useMemo(() => rowsOf(shown), [shown]);
  const pictures = useMemo(() => picturesOf(shown), [shown]);
  const hidden = parameters.get("hide")?.split(",") ?? unchangedVariables(shown);
  const controls = (
    <div class="step-controls">
      <button
        type="button"
        aria-label="back"
        title="Back (left arrow key)"
        disabled={step === 0}
        onClick={() => choose(step - 1)}
      >
        ◂
      </button>
      <button
        type="button"
        aria-label="forward"
        title="Forward (right arrow key)"
        disabled={step === last}
        onClick={() => choose(step + 1)}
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
        onInput={(event) => choose(Number(event.currentTarget.value))}
      />
    </div>
  );
  return (
    <div class="workspace">
      <div class="pane">
        <Steps
          {...{ shown, pictures, rows, step }}
          chooseRow={(row) => "step" in rows[row]! && choose(rows[row].step)}
          head={controls}
        />
        {choices?.(step)}
      </div>
      <div class="pane state-pane">
        <Tabs
          parameter="pane"
          parameters={parameters}
          tabs={[
            {
              name: "picture",
              title: step === 0 ? "Initial state" : `After step ${step}`,
              content: () => <State {...{ shown, pictures, step }} />,
            },
            { name: "step", title: "Changes", content: () => <Step {...{ shown, step, hidden }} /> },
            {
              name: "properties",
              title: "Properties",
              content: () => <Properties shown={shown} step={step} />,
            },
            {
              name: "variables",
              title: "Variables",
              content: () => (
                <>
                  <StateTable shown={shown} step={step} hidden={hidden} />
                  <VariableChoice shown={shown} hidden={hidden} />
                  <Expression
                    shown={shown}
                    step={step}
                    text={parameters.get("watch") ?? ""}
                    choose={choose}
                  />
                </>
              ),
            },
          ]}
        />
      </div>
    </div>
  );
}

/** The picture, the messages in flight, and where to read about the step. */
function State({
  shown: { path, spaceTime, details },
  pictures,
  step,
}: {
  readonly shown: ShownPath;
  readonly pictures: readonly Picture[];
  readonly step: number;
}): ComponentChild {
  const all = details?.finding?.marked ?? [];
  const things = all.filter((name) => !spaceTime.lanes.includes(name));
  // A transaction or a znode is marked from the start. A server or a client is marked once the property is broken.
  const marked = step >= path.length - 1 ? all : things;
  const inFlight = spaceTime.arrows.filter(({ sent, taken }) => sent <= step && (taken ?? Infinity) > step);
  const sources = details?.steps[step - 1]?.sources ?? [];
  return (
    <>
      <StatePicture picture={pictures[step] ?? []} before={pictures[step - 1]} marked={marked} />
      {inFlight.length === 0 ? null : (
        <>
          <h2>Messages in flight</h2>
          <dl class="in-flight">
            {[...Map.groupBy(inFlight, ({ from, to }) => `${from} → ${to}`)].map(([way, messages]) => (
              <div key={way}>
                <dt>
                  <Data text={way} />
                </dt>
                <dd>
                  {messages.map(({ text }, index) => (
                    <span key={index}>
                      <Data text={text} max={120} marked={things} />
                    </span>
                  ))}
                </dd>
              </div>
            ))}
          </dl>
        </>
      )}
      {sources.length === 0 ? null : (
        <p class="sources">
          Read about this step:{" "}
          {sources.map(({ title, url }, index) => (
            <>
              {index === 0 ? "" : " · "}
              <a href={url} target="_blank" rel="noreferrer">
                {title}
              </a>
            </>
          ))}
        </p>
      )}
    </>
  );
}

/** A step in the model's own terms: its action, what it changed, and why it was possible. */
function Step({
  shown,
  step,
  hidden,
}: {
  readonly shown: ShownPath;
  readonly step: number;
  readonly hidden: readonly string[];
}): ComponentChild {
  const guards = shown.details?.steps[step - 1]?.guards ?? [];
  return (
    <>
      <p class="path-now" aria-live="polite">
        <Data text={wordsAt(shown, step)} max={1000} />
      </p>
      <Changes shown={shown} step={step} hidden={hidden} />
      {guards.length === 0 ? null : (
        <>
          <h2>Why it could happen</h2>
          <ul class="guards">
            {guards.map((guard) => (
              <li key={guard}>
                <Data text={guard.replaceAll("void 0", "undefined")} />
              </li>
            ))}
          </ul>
        </>
      )}
    </>
  );
}
