import type { ComponentChild } from "preact";
import { useEffect, useRef, useState } from "preact/hooks";
import { CommandLine } from "../common/command.tsx";
import { Badge, Head } from "../common/entry.tsx";
import { Show, useLoaded } from "../common/loading.tsx";
import { Problem } from "../common/problem.tsx";
import { Tabs } from "../common/tabs.tsx";
import { Data } from "../common/text.tsx";
import type { ViewProps } from "../common/view.ts";
import { stepOf } from "../workspace/panes.tsx";
import { Save } from "../workspace/save.tsx";
import { Workspace } from "../workspace/workspace.tsx";
import { commandOf, hrefOfPath, chosenPathIn } from "../stepping/address.ts";
import { askModel } from "../stepping/ask-model.ts";
import { Choice, ModelList } from "./choice.tsx";
import { PathTools } from "./path-tools.tsx";
import { NextSteps } from "../stepping/next.tsx";
import type { ModelOption, ChosenPath, FollowedPath } from "../stepping/chosen-path.ts";
import "./explore.css";

/** Steps through a model by hand. The address is the path: the model's name, its parameters and the steps. */
export function Explore({ path, parameters }: ViewProps): ComponentChild {
  const models = useLoaded(() => askModel("offered"), []);
  return (
    <Show loaded={models} what="the models">
      {(offered) => {
        if (path === "") return <ModelList offered={offered} />;
        const chosenOption = offered.find(({ name }) => name === path);
        if (chosenOption === undefined)
          return (
            <Problem title={`The model ${path} is not part of zabcheck, so this page cannot run it.`}>
              <a href="#/explore">Choose another model.</a>
            </Problem>
          );
        return (
          <ByHand offered={chosenOption} chosen={chosenPathIn(path, parameters)} parameters={parameters} />
        );
      }}
    </Show>
  );
}

interface ByHandProps {
  readonly offered: ModelOption;
  readonly chosen: ChosenPath;
  readonly parameters: URLSearchParams;
}

/** `chosen` is the path that the address asks for. `result` is what the model has computed for it. */
function ByHand({ offered, chosen, parameters }: ByHandProps): ComponentChild {
  const at = stepOf(chosen.steps.length, parameters);
  // Each render parses a new `chosen` object from the address, so only its JSON shows whether it has changed.
  const loading = useLoaded(() => askModel("follow", chosen, at), [JSON.stringify(chosen), at]);
  // The reader's display settings persist when the path changes.
  const settings = Object.fromEntries(
    ["hide", "watch", "pane"].map((name) => [name, parameters.get(name) ?? undefined]),
  );
  const abandonedPaths = useAbandonedPaths(chosen);
  const result = loading.state === "loaded" ? loading.value : undefined;
  const finding = result?.described.details.finding;
  const variant = offered.variants.find(({ name }) => name === chosen.variant);
  const pathTab = (): ComponentChild => (
    <Show loaded={loading} what="the path">
      {(loaded) => <PathView chosen={chosen} result={loaded} settings={settings} parameters={parameters} />}
    </Show>
  );
  return (
    <>
      <Head
        badge={finding === undefined ? null : <Badge outcome="violated" />}
        headline={finding?.sentence ?? "Choose what happens next"}
      >
        <b>The model {offered.name}, by hand</b>
        <span>{offered.summary}</span>
      </Head>
      <Tabs
        parameters={parameters}
        aside={
          variant === undefined ? null : (
            <p class="cause">
              <b>Variant {variant.name}:</b> {variant.summary}
            </p>
          )
        }
        tabs={[
          { name: "path", title: "Your path", content: pathTab },
          offered.variants.length + Object.keys(offered.parameters).length > 0 && {
            name: "model",
            title: "Parameters and seeded defects",
            content: () => <Choice offered={offered} chosen={chosen} />,
          },
          abandonedPaths.length > 0 && {
            name: "left",
            title: "Paths that you left",
            content: () => <AbandonedPaths paths={abandonedPaths} settings={settings} />,
          },
          {
            name: "save",
            title: "Save",
            content: () => <SaveTab chosen={chosen} offered={offered} result={result} />,
          },
        ]}
      />
    </>
  );
}

type DisplaySettings = { readonly [name: string]: string | undefined };

interface PathProps {
  readonly chosen: ChosenPath;
  readonly result: FollowedPath;
  readonly settings: DisplaySettings;
}

function PathView({
  chosen,
  result,
  settings,
  parameters,
}: PathProps & { readonly parameters: URLSearchParams }): ComponentChild {
  return (
    <>
      {result.impossible.length === 0 ? null : (
        <Problem title="The rest of this path is not possible in this model.">
          <p>
            The first step that is not enabled: <Data text={result.impossible[0] ?? ""} />
          </p>
        </Problem>
      )}
      <Workspace
        shown={result.described}
        parameters={parameters}
        choices={(step) => (
          <div class="next by-hand">
            <PathTools chosen={chosen} result={result} settings={settings} at={step} />
            <div class="choices">
              <NextSteps chosen={chosen} at={step} next={result.next} settings={settings} />
            </div>
          </div>
        )}
      />
    </>
  );
}

function SaveTab({
  chosen,
  offered,
  result,
}: {
  readonly chosen: ChosenPath;
  readonly offered: ModelOption;
  readonly result: FollowedPath | undefined;
}): ComponentChild {
  return (
    <section>
      <h2>Explore every state</h2>
      <CommandLine command={commandOf(chosen, offered)} />
      <h3>Save this path</h3>
      {result === undefined ? null : (
        <Save shown={result.described} name={chosen.model} trace={result.trace} />
      )}
    </section>
  );
}

const abandonedPathsMax = 9;

/** Remembers the paths that the reader has left, so that nothing that was found gets lost. */
function useAbandonedPaths(chosen: ChosenPath): readonly ChosenPath[] {
  const last = useRef(chosen);
  const [abandonedPaths, setAbandonedPaths] = useState<readonly ChosenPath[]>([]);
  const key = JSON.stringify(chosen);
  useEffect(() => {
    const before = last.current;
    last.current = chosen;
    // A path that was only extended is not lost.
    const isPrefix = before.steps.every((step, index) => step === chosen.steps[index]);
    if (isPrefix) return;
    setAbandonedPaths((abandoned) => {
      const otherPaths = abandoned.filter((path) => JSON.stringify(path) !== JSON.stringify(before));
      return [before, ...otherPaths].slice(0, abandonedPathsMax);
    });
  }, [key]);
  return abandonedPaths.filter((path) => JSON.stringify(path) !== key);
}

function AbandonedPaths({
  paths,
  settings,
}: {
  readonly paths: readonly ChosenPath[];
  readonly settings: DisplaySettings;
}): ComponentChild {
  return (
    <section>
      <ul class="branches">
        {paths.map((path) => (
          <li key={JSON.stringify(path)}>
            <a href={hrefOfPath(path, settings)}>
              {path.steps.length} steps, the last one <Data text={path.steps.at(-1) ?? ""} max={80} />
            </a>
          </li>
        ))}
      </ul>
    </section>
  );
}
