import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { type DescribedPath, showCall } from "../../../checkers/models/exploration/index.ts";
import type { KeptExploration } from "../../exploration/kept-exploration.ts";
import { Show, useLoaded } from "../common/loading.tsx";
import { askModel } from "../stepping/ask-model.ts";
import { NextSteps } from "../stepping/next.tsx";
import type { ChosenPath } from "../stepping/chosen-path.ts";
import { Workspace } from "../workspace/workspace.tsx";

/** A longer path needs the space of the choices, so they are folded at first. */
const shortPathMax = 13;

/** A counterexample, and what could happen instead or after it. */
export function Found({
  exploration: { result, about },
  shown,
  parameters,
}: {
  readonly exploration: KeptExploration;
  readonly shown: DescribedPath;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const { model, variant } = result;
  const chosen: ChosenPath = {
    model,
    ...(variant === null ? {} : { variant }),
    parameters: result.parameters,
    initial: 0,
    steps: shown.path.steps.map(({ action, parameters: given }) => showCall(action, given)),
  };
  const [isOpen, setOpen] = useState(chosen.steps.length <= shortPathMax);
  const choices = (step: number): ComponentChild => (
    <details class="next" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        What can happen next <span class="note">choose a step to continue by hand</span>
      </summary>
      <div class="choices">{isOpen ? <Instead chosen={chosen} at={step} /> : null}</div>
    </details>
  );
  return (
    <Workspace
      shown={shown}
      parameters={parameters}
      choices={about?.isBuiltIn === true ? choices : undefined}
    />
  );
}

/** The other steps that are possible in a state. Each links to the same path in the manual explorer. */
function Instead({ chosen, at }: { readonly chosen: ChosenPath; readonly at: number }): ComponentChild {
  const followed = useLoaded(() => askModel("follow", chosen, at), [JSON.stringify(chosen), at]);
  return (
    <Show loaded={followed} what="the choices">
      {({ next }) => <NextSteps chosen={chosen} at={at} next={next} />}
    </Show>
  );
}
