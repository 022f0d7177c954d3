import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { type DescribedPath, showCall } from "../../../checkers/models/index.ts";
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
  const { kind, property, length, loop } = shown.path;
  const isBuiltIn = about?.isBuiltIn === true;
  const chosen: ChosenPath = {
    model,
    ...(variant === null ? {} : { variant }),
    parameters: result.parameters,
    initial: 0,
    steps: shown.path.steps.map(({ action, parameters: given }) => showCall(action, given)),
    violation:
      kind === "temporal" || kind === "recoverable"
        ? { property, steps: length - 1, loopAt: loop?.at }
        : undefined,
  };
  const [isOpen, setOpen] = useState(chosen.steps.length <= shortPathMax);
  const stored = shown.details.next;
  const list = (step: number): ComponentChild =>
    stored === undefined ? (
      <Instead chosen={chosen} at={step} />
    ) : (
      <NextSteps chosen={chosen} at={step} next={stored[step] ?? []} hasLinks={false} />
    );
  const choices = (step: number): ComponentChild => (
    <details class="next" open={isOpen} onToggle={({ currentTarget }) => setOpen(currentTarget.open)}>
      <summary>
        What can happen next{" "}
        <span class="note">
          {isBuiltIn
            ? "choose a step to continue by hand"
            : "this page does not run your code, so it cannot take these steps"}
        </span>
      </summary>
      <div class="choices" tabIndex={isBuiltIn ? undefined : 0}>
        {isOpen ? list(step) : null}
      </div>
    </details>
  );
  return (
    <Workspace
      shown={shown}
      parameters={parameters}
      choices={isBuiltIn || stored !== undefined ? choices : undefined}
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
