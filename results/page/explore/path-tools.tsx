import type { ComponentChild } from "preact";
import { useEffect, useState } from "preact/hooks";
import { messageOf } from "../../../model/errors.ts";
import { Field } from "../common/field.tsx";
import { setParameters } from "../common/route.ts";
import { type PathSettings, hrefOfPath, noPath, withSteps } from "../stepping/address.ts";
import { askModel, modelThread } from "../stepping/ask-model.ts";
import type { ChosenPath, FollowedPath } from "../stepping/chosen-path.ts";

interface PathToolsProps {
  readonly chosen: ChosenPath;
  readonly result: FollowedPath;
  readonly settings: PathSettings;
  /** The step that is shown. The path continues from there. */
  readonly at: number;
}

/** A search has a thread of its own, so that it blocks nothing and can be ended. */
const searcher = modelThread();
const searching = "Searching …";

const randomSteps = 10;

function randomSeed(): number {
  return Math.floor(Math.random() * 2 ** 31);
}

/** Undoes steps, continues at random, and searches for a witness or a violation. */
export function PathTools({
  chosen,
  result: { described, initials },
  settings,
  at,
}: PathToolsProps): ComponentChild {
  const shown = { ...chosen, steps: chosen.steps.slice(0, at) };
  const { status, cancel, showPath, extendPath } = usePathChanges(chosen, settings, at);
  return (
    <div class="path-tools">
      <h2>What can happen next</h2>
      <button type="button" disabled={at === 0} onClick={() => showPath(shown.steps.slice(0, -1))}>
        Undo
      </button>
      <button type="button" disabled={chosen.steps.length === 0} onClick={() => showPath([])}>
        Start again
      </button>
      <button
        type="button"
        onClick={() =>
          void extendPath("Walking …", () => askModel("wander", shown, randomSeed(), randomSteps))
        }
      >
        {randomSteps} random steps
      </button>
      <PropertySearch
        properties={described.details.properties}
        search={(name) => void extendPath(searching, () => searcher.ask("seek", shown, name))}
      />
      {status === searching ? (
        <button type="button" onClick={cancel}>
          Cancel
        </button>
      ) : null}
      {initials < 2 ? null : <InitialStateChoice chosen={chosen} initials={initials} />}
      <span role="status" class="note">
        {status}
      </span>
    </div>
  );
}

interface PathChanges {
  readonly status: string;
  cancel(this: void): void;
  showPath(this: void, steps: readonly string[]): void;
  extendPath(
    this: void,
    activity: string,
    extended: () => Promise<readonly string[] | undefined>,
  ): Promise<void>;
}

function usePathChanges(chosen: ChosenPath, settings: PathSettings, at: number): PathChanges {
  const [status, setStatus] = useState("");
  const cancel = (): void => {
    searcher.cancel();
    setStatus("");
  };
  // A result must not pull the reader away from another path or page.
  useEffect(() => cancel, [JSON.stringify(chosen)]);
  const showPath = (steps: readonly string[]): void => {
    setStatus("");
    location.hash = hrefOfPath(withSteps(chosen, steps), settings);
  };
  // `extended` gives all steps of the longer path, or undefined if a search has found nothing.
  const extendPath = async (
    activity: string,
    extended: () => Promise<readonly string[] | undefined>,
  ): Promise<void> => {
    searcher.cancel();
    setStatus(activity);
    try {
      const steps = await extended();
      if (steps === undefined)
        setStatus("Not found in the nearby states. zabcheck explore searches all states.");
      else if (steps.length === at) setStatus("No action is enabled here.");
      else showPath(steps);
    } catch (error) {
      setStatus(messageOf(error));
    }
  };
  return { status, cancel, showPath, extendPath };
}

function PropertySearch({
  properties,
  search,
}: {
  readonly properties: FollowedPath["described"]["details"]["properties"];
  readonly search: (property: string) => void;
}): ComponentChild {
  const [sought, setSought] = useState("");

  return (
    <span>
      <select
        aria-label="what to look for"
        value={sought}
        onChange={(event) => setSought(event.currentTarget.value)}
      >
        <option value="">Show a path to …</option>
        {properties.map(({ name, kind }) => (
          <option key={name} value={name}>
            {kind === "witness" || kind === "goal" ? name : `a violation of ${name}`}
          </option>
        ))}
      </select>{" "}
      <button type="button" disabled={sought === ""} onClick={() => search(sought)}>
        Find
      </button>
    </span>
  );
}

function InitialStateChoice({
  chosen,
  initials,
}: {
  readonly chosen: ChosenPath;
  readonly initials: number;
}): ComponentChild {
  return (
    <label>
      initial state{" "}
      <Field
        type="number"
        min="1"
        max={initials}
        required
        value={String(chosen.initial + 1)}
        // The reader counts initial states from 1, and the address from 0. The old steps need not be possible
        // from another initial state, so they are dropped.
        commit={(text) => {
          const initial = Number(text) - 1;
          setParameters({ ...noPath, initial: initial === 0 ? undefined : initial });
        }}
      />{" "}
      of {initials}
    </label>
  );
}
