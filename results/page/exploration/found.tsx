import type { ComponentChild } from "preact";
import { showCall } from "../../../checkers/exploration/index.ts";
import type { KeptExploration } from "../../exploration/kept-exploration.ts";
import { Show, useLoaded } from "../common/loading.tsx";
import { Data } from "../common/text.tsx";
import { askModel } from "../walk/ask-model.ts";
import { NextSteps } from "../walk/next.tsx";
import type { ChosenPath } from "../walk/walk.ts";
import { PathView } from "./path-view.tsx";
import { explainedAt, type ShownPath } from "./path.ts";
import { Save } from "./save.tsx";

/** A counterexample, and what could happen instead or after it. */
export function Found({
  exploration,
  shown,
  parameters,
}: {
  readonly exploration: KeptExploration;
  readonly shown: ShownPath;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const { result, about } = exploration;
  const { model, variant } = result;
  const walk: ChosenPath = {
    model,
    ...(variant === null ? {} : { variant }),
    parameters: result.parameters,
    initial: 0,
    steps: shown.path.steps.map(({ action, parameters: given }) => showCall(action, given)),
  };
  return (
    <>
      <Story exploration={exploration} shown={shown} />
      <PathView
        shown={shown}
        parameters={parameters}
        {...(about?.isBuiltIn === true ? { more: (step: number) => <Instead walk={walk} at={step} /> } : {})}
      />
      <Save shown={shown} name={`${model}-${shown.path.property}`} />
    </>
  );
}

/** What is wrong, in a few lines for somebody who sees the model for the first time. */
function Story({
  exploration: { result, about },
  shown,
}: {
  readonly exploration: KeptExploration;
  readonly shown: ShownPath;
}): ComponentChild {
  const { path, details } = shown;
  const faults = path.steps.flatMap(({ fault }, i) =>
    fault ? [`Step ${i + 1}: ${explainedAt(shown, i + 1)}`] : [],
  );
  const isWitness = path.kind === "witness";
  const meaning = [...result.verdicts, ...result.witnesses].find(
    ({ name }) => name === path.property,
  )?.meaning;
  const last = details?.steps.findLast(({ explanation }) => explanation !== null)?.explanation;
  const lines = [
    ["The model", about?.summary],
    ["Seeded defect", about?.variant],
    [isWitness ? "Shown" : "Expected", meaning],
    ["Faults", faults.length === 0 ? undefined : faults.join(" ")],
    ["Last step", last],
  ] as const;
  return (
    <dl class="story">
      {lines.map(([title, text]) =>
        text === undefined || text === null ? null : (
          <div key={title}>
            <dt>{title}</dt>
            <dd>
              <Data text={text} max={1000} />
            </dd>
          </div>
        ),
      )}
    </dl>
  );
}

/** The other steps that are possible in a state. Each links to the same path in the manual explorer. */
function Instead({ walk, at }: { readonly walk: ChosenPath; readonly at: number }): ComponentChild {
  const walked = useLoaded(() => askModel("walk", walk, at), [JSON.stringify(walk), at]);
  return (
    <Show loaded={walked} what="what can happen next">
      {({ next }) => <NextSteps chosen={walk} at={at} next={next} />}
    </Show>
  );
}
