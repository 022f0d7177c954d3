import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import type { DescribedPath } from "../../../checkers/models/index.ts";
import type { Picture } from "../../../model/index.ts";
import { StatePicture } from "../common/state-picture.tsx";
import { Data } from "../common/text.tsx";
import { Expression } from "./expressions.tsx";
import { chooseStep, Panes, stepOf } from "./panes.tsx";
import { storyboardOf } from "./path-storyboard.ts";
import { rowsOf, wordsAt } from "./path.ts";
import { Properties } from "./properties.tsx";
import { Changes, StateTable, unchangedVariables, VariableChoice } from "./state.tsx";

/** A model's path, with its states and properties. `choices` is shown below the steps. */
export function Workspace({
  shown,
  parameters,
  choices,
}: {
  readonly shown: DescribedPath;
  readonly parameters: URLSearchParams;
  readonly choices?: ((step: number) => ComponentChild) | undefined;
}): ComponentChild {
  const board = useMemo(() => storyboardOf(shown), [shown]);
  const step = stepOf(board.frames.length - 1, parameters);
  const rows = useMemo(() => rowsOf(shown), [shown]);
  const pictures = board.frames.map(({ picture }) => picture);
  const hidden = parameters.get("hide")?.split(",") ?? unchangedVariables(shown);
  return (
    <Panes
      board={board}
      rows={rows}
      parameters={parameters}
      below={choices?.(step)}
      tabs={[
        {
          name: "picture",
          title: step === 0 ? "Initial state" : `After step ${step}`,
          content: () => <State shown={shown} pictures={pictures} step={step} />,
        },
        shown.path.steps.length > 0 && {
          name: "step",
          title: "Changes",
          content: () => <Step shown={shown} step={step} hidden={hidden} />,
        },
        shown.details.properties.length > 0 && {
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
                choose={chooseStep}
              />
            </>
          ),
        },
      ]}
    />
  );
}

/** The picture, the messages in flight, and where to read about the step. */
function State({
  shown: { path, spaceTime, details },
  pictures,
  step,
}: {
  readonly shown: DescribedPath;
  readonly pictures: readonly Picture[];
  readonly step: number;
}): ComponentChild {
  const allMarked = details.finding?.marked ?? [];
  const markedItems = allMarked.filter((name) => !spaceTime.lanes.includes(name));
  // `path.length` counts the states up to the violation, including the initial one.
  const isViolated = step >= path.length - 1;
  // A transaction or a znode is marked from the start, but a server or a client only from the violation on.
  const marked = isViolated ? allMarked : markedItems;
  // `sent` and `taken` are steps. `taken` is null for a message that is still in flight at the end.
  const inFlight = spaceTime.arrows.filter(({ sent, taken }) => sent <= step && (taken ?? Infinity) > step);
  const sources = details.steps[step - 1]?.sources ?? [];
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
                      <Data text={text} max={120} marked={markedItems} />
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
  readonly shown: DescribedPath;
  readonly step: number;
  readonly hidden: readonly string[];
}): ComponentChild {
  // Guards are quoted from the action's source text. In the page's minified bundle, `undefined` is `void 0`.
  const guards = shown.details.steps[step - 1]?.guards ?? [];
  return (
    <>
      <p class="path-now" aria-live="polite">
        <Data text={wordsAt(shown, step)} max={1000} />
      </p>
      <Changes shown={shown} step={step} hidden={hidden} />
      {guards.length === 0 ? null : (
        <>
          <h2>Enabling conditions</h2>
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
