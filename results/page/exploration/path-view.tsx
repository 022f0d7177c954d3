import type { ComponentChild } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import type { StepDetail } from "../../../checkers/exploration/index.ts";
import { useKeys } from "../common/keyboard.ts";
import { setParameters } from "../common/route.ts";
import { Data, visible } from "../common/text.tsx";
import { Diagram, headHeight, rowHeight } from "./diagram.tsx";
import { Expression } from "./expressions.tsx";
import { explainedAt, rowsOf, wordsAt, type ShownPath } from "./path.ts";
import { Properties } from "./properties.tsx";
import { Changes, StateTable, unchangedVariables, VariableChoice } from "./state.tsx";
import "./path-view.css";

/** The step that an address names; the last one by default, because that is where things went wrong. */
function stepOf(shown: ShownPath, parameters: URLSearchParams): number {
  const last = shown.path.steps.length;
  const given = Number(parameters.get("step") ?? last);
  return Number.isInteger(given) && given >= 0 ? Math.min(given, last) : last;
}

/**
 * A path to step through: its steps in words, its diagram, and the state after the chosen step. `more` adds something below
 * the diagram.
 */
export function PathView({
  shown,
  parameters,
  more,
}: {
  readonly shown: ShownPath;
  readonly parameters: URLSearchParams;
  readonly more?: (step: number) => ComponentChild;
}): ComponentChild {
  const { steps } = shown.path;
  const step = stepOf(shown, parameters);
  const choose = (wanted: number): void =>
    setParameters({ step: Math.max(0, Math.min(steps.length, wanted)) });
  useKeys({
    ArrowDown: () => choose(step + 1),
    ArrowRight: () => choose(step + 1),
    ArrowUp: () => choose(step - 1),
    ArrowLeft: () => choose(step - 1),
    Home: () => choose(0),
    End: () => choose(steps.length),
  });
  const rows = rowsOf(shown);
  const hidden = parameters.get("hide")?.split(",") ?? unchangedVariables(shown);
  const [room, width] = useWidth();
  const detail = shown.details?.steps[step - 1];
  const explanation = detail?.explanation ?? null;
  return (
    <div class="path">
      <div class="path-tools">
        <button type="button" disabled={step === 0} onClick={() => choose(step - 1)}>
          ◂ back
        </button>
        <button type="button" disabled={step === steps.length} onClick={() => choose(step + 1)}>
          forward ▸
        </button>
        <input
          type="range"
          min="0"
          max={steps.length}
          value={step}
          aria-label="step"
          onInput={(event) => choose(Number(event.currentTarget.value))}
        />
        <output>
          {step} of {steps.length}
        </output>
        <p class="path-now" aria-live="polite">
          <StepText shown={shown} step={step} />
        </p>
        {explanation === null ? null : (
          <p class="path-explanation">
            <Data text={explanation} max={1000} />
          </p>
        )}
      </div>
      <div class="path-columns">
        <div class="path-way">
          <div class="path-rows">
            <ol class="path-steps" style={{ marginTop: `${headHeight}px` }}>
              {rows.map((row, index) => (
                <li key={index} style={{ height: `${rowHeight}px` }}>
                  {"isGap" in row ? null : "remark" in row ? (
                    <span class={`remark ${row.tone}`}>{row.remark}</span>
                  ) : (
                    <button
                      type="button"
                      aria-current={row.step === step ? "step" : undefined}
                      onClick={() => choose(row.step)}
                    >
                      <b>{row.step}</b>
                      <span title={visible(wordsAt(shown, row.step))}>
                        {visible(explainedAt(shown, row.step))}
                      </span>
                    </button>
                  )}
                </li>
              ))}
            </ol>
            <div class="path-diagram" ref={room}>
              <Diagram shown={shown} rows={rows} step={step} width={width} choose={choose} />
            </div>
          </div>
          <p class="note">The arrow keys, Home and End walk along the path.</p>
          {more?.(step)}
          <Expression shown={shown} step={step} text={parameters.get("watch") ?? ""} choose={choose} />
        </div>
        <div class="path-state">
          <Properties shown={shown} step={step} />
          {step === 0 ? null : <h3>What this step changed</h3>}
          <Changes shown={shown} step={step} hidden={hidden} />
          {detail === undefined ? null : <Conditions detail={detail} />}
          <h3>{step === 0 ? "The initial state" : "The state after it"}</h3>
          <StateTable shown={shown} step={step} hidden={hidden} />
          <VariableChoice shown={shown} hidden={hidden} />
        </div>
      </div>
    </div>
  );
}

function StepText({ shown, step }: { readonly shown: ShownPath; readonly step: number }): ComponentChild {
  return <Data text={wordsAt(shown, step)} max={1000} />;
}

/** Why a step was possible, and where to read more. */
function Conditions({ detail: { guards, sources } }: { readonly detail: StepDetail }): ComponentChild {
  return (
    <>
      {guards.length === 0 ? null : (
        <>
          <h3>Why it could happen</h3>
          <ul class="guards">
            {guards.map((guard) => (
              <li key={guard}>
                <Data text={guard} />
              </li>
            ))}
          </ul>
        </>
      )}
      {sources.length === 0 ? null : (
        <p class="note">
          Read on:{" "}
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

/** The width of an element, as it changes. */
function useWidth(): readonly [{ readonly current: HTMLDivElement | null }, number] {
  const element = useRef<HTMLDivElement>(null);
  const [width, setWidth] = useState(400);
  useEffect(() => {
    const observer = new ResizeObserver(([entry]) => setWidth(entry?.contentRect.width ?? 400));
    observer.observe(element.current!);
    return () => observer.disconnect();
  }, []);
  return [element, width];
}
