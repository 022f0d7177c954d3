import type { ComponentChild } from "preact";
import {
  type DescribedPath,
  changedParts,
  showValue,
  type EncodedValue,
} from "../../../checkers/models/index.ts";
import { setParameters } from "../common/route.ts";
import { Data } from "../common/text.tsx";
import { entriesOf, stateAt, variableOf } from "./path.ts";
import { ValueView } from "./value.tsx";

/*
 * Shows a model's variables. A variable such as `role` has one *entry* for each server: "role[s1]". A *lane*
 * is such a server or client. Step 0 is the initial state, so step n is `path.steps[n - 1]`.
 */

/** What a step changed, in its smallest parts. */
export function Changes({
  shown: { path },
  step,
  hidden,
}: {
  readonly shown: DescribedPath;
  readonly step: number;
  readonly hidden: readonly string[];
}): ComponentChild {
  const changes = path.steps[step - 1]?.changes ?? [];
  const parts = changes
    .filter(({ entry }) => !hidden.includes(variableOf(entry)))
    .flatMap((change) => changedParts(change));
  if (step === 0) return null;
  if (parts.length === 0) return <p class="note">This step changes no visible variable.</p>;
  return (
    <table class="changes">
      <tbody>
        {parts.map(([part, change], index) => (
          <tr key={index}>
            <th scope="row">{part}</th>
            <td>
              <Data text={change.replace("  ->  ", " → ")} max={160} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}

/** The whole state after a step: the variables of each actor, and then those that belong to none. */
export function StateTable({
  shown: { path, spaceTime },
  step,
  hidden,
}: {
  readonly shown: DescribedPath;
  readonly step: number;
  readonly hidden: readonly string[];
}): ComponentChild {
  const entries = [...entriesOf(stateAt(path, step))].filter(
    ([entry]) => !hidden.includes(variableOf(entry)),
  );
  const changed = new Set(path.steps[step - 1]?.changes.map(({ entry }) => entry));
  const groups = groupByLane(entries, spaceTime.lanes, changed);
  return (
    <div class="state">
      {groups.map(({ title, variables }) => (
        <div key={title}>
          {title === "" || variables.length === 0 ? null : (
            <h2>
              <Data text={title} />
            </h2>
          )}
          <dl>
            {variables.map(({ entry, label, value }) => (
              <div key={entry}>
                <dt>{label}</dt>
                <dd class={changed.has(entry) ? "changed" : ""}>
                  <ValueView value={value} />
                </dd>
              </div>
            ))}
          </dl>
        </div>
      ))}
    </div>
  );
}

interface VariableGroup {
  /** "" if the group needs no heading, because it is the only one. */
  readonly title: string;
  readonly variables: readonly {
    readonly entry: string;
    readonly label: string;
    readonly value: EncodedValue;
  }[];
}

/** One group for each lane that has entries, and a last group for the entries of no single lane. */
function groupByLane(
  entries: readonly (readonly [entry: string, value: EncodedValue])[],
  allLanes: readonly string[],
  changed: ReadonlySet<string>,
): readonly VariableGroup[] {
  const lanes = allLanes.filter((lane) => entries.some(([entry]) => entry.endsWith(`[${lane}]`)));
  const laneGroups = lanes.map((lane) => ({
    title: lane,
    variables: entries
      .filter(([entry]) => belongsTo(entry, lane))
      .map(([entry, value]) => ({ entry, label: variableOf(entry), value })),
  }));
  const others = entries
    .filter(([entry]) => !lanes.some((lane) => belongsTo(entry, lane)))
    // Empty collections would crowd out the rest. They appear only if this step emptied them.
    .filter(([entry, value]) => changed.has(entry) || !isEmptyCollection(value))
    .map(([entry, value]) => ({ entry, label: entry, value }));
  return [...laneGroups, { title: lanes.length === 0 ? "" : "others", variables: others }];
}

/** "role[s1]" belongs to s1. A channel such as "msgs[s2][s1]" belongs to no single lane. */
function belongsTo(entry: string, lane: string): boolean {
  return entry === `${variableOf(entry)}[${lane}]`;
}

/** True for an empty sequence or set. */
function isEmptyCollection(value: EncodedValue): boolean {
  return ["<<>>", "{}"].includes(showValue(value));
}

/** Lets the reader hide variables. The address remembers them. */
export function VariableChoice({
  shown: { path },
  hidden,
}: {
  readonly shown: DescribedPath;
  readonly hidden: readonly string[];
}): ComponentChild {
  const names = Object.keys(path.initial as object);
  const toggle = (name: string): void => {
    const next = hidden.includes(name) ? hidden.filter((each) => each !== name) : [...hidden, name];
    // An empty list stays in the address. Without the parameter, the unchanged variables would be hidden
    // again.
    setParameters({ hide: next.join(",") });
  };
  return (
    <details class="variables">
      <summary>
        Variables{hidden.length === 0 ? "" : ` (${hidden.length} of ${names.length} are hidden)`}
      </summary>
      {names.map((name) => (
        <label key={name}>
          <input type="checkbox" checked={!hidden.includes(name)} onChange={() => toggle(name)} /> {name}
        </label>
      ))}
    </details>
  );
}

/** The variables that are hidden by default: those that no step changes. A path without steps hides none. */
export function unchangedVariables({ path }: DescribedPath): readonly string[] {
  if (path.steps.length === 0) return [];
  const changed = new Set(path.steps.flatMap(({ changes }) => changes.map(({ entry }) => variableOf(entry))));
  return Object.keys(path.initial as object).filter((name) => !changed.has(name));
}
