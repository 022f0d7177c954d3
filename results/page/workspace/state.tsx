import type { ComponentChild } from "preact";
import { changedParts, showValue, type EncodedValue } from "../../../checkers/exploration/index.ts";
import { setParameters } from "../common/route.ts";
import { Data } from "../common/text.tsx";
import { entriesOf, stateAt, variableOf, type ShownPath } from "./path.ts";
import { ValueView } from "./value.tsx";

/** What a step changed, in its smallest parts. */
export function Changes({
  shown: { path },
  step,
  hidden,
}: {
  readonly shown: ShownPath;
  readonly step: number;
  readonly hidden: readonly string[];
}): ComponentChild {
  const changes = path.steps[step - 1]?.changes ?? [];
  const parts = changes
    .filter(({ entry }) => !hidden.includes(variableOf(entry)))
    .flatMap((change) => changedParts(change));
  if (step === 0) return null;
  if (parts.length === 0) return <p class="note">It changes nothing that is shown.</p>;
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

/** The whole state after a step: a column for each actor, with the variables that belong to no actor below. */
export function StateTable({
  shown: { path, spaceTime },
  step,
  hidden,
}: {
  readonly shown: ShownPath;
  readonly step: number;
  readonly hidden: readonly string[];
}): ComponentChild {
  const entries = [...entriesOf(stateAt(path, step))].filter(
    ([entry]) => !hidden.includes(variableOf(entry)),
  );
  const values = new Map(entries);
  const before = new Map(path.steps[step - 1]?.changes.map((change) => [change.entry, change.before]));
  const lanes = spaceTime.lanes.filter((lane) => entries.some(([entry]) => entry.endsWith(`[${lane}]`)));
  const ofLane = (entry: string): boolean => lanes.some((lane) => entry === `${variableOf(entry)}[${lane}]`);
  const rows = [...new Set(entries.filter(([entry]) => ofLane(entry)).map(([entry]) => variableOf(entry)))];
  // Empty channels and sets would hide the rest.
  const others = entries.filter(
    ([entry, value]) => !ofLane(entry) && (before.has(entry) || !["<<>>", "{}"].includes(showValue(value))),
  );
  const cell = (entry: string): ComponentChild => (
    <Cell value={values.get(entry)} before={before.get(entry)} isChanged={before.has(entry)} />
  );
  return (
    <div class="state">
      {rows.length === 0 ? null : (
        <div class="scroll">
          <table>
            <thead>
              <tr>
                <th />
                {lanes.map((lane) => (
                  <th key={lane} scope="col">
                    {lane}
                  </th>
                ))}
              </tr>
            </thead>
            <tbody>
              {rows.map((row) => (
                <tr key={row}>
                  <th scope="row">{row}</th>
                  {lanes.map((lane) => (
                    <td key={lane}>{cell(`${row}[${lane}]`)}</td>
                  ))}
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      <dl>
        {others.map(([entry]) => (
          <div key={entry}>
            <dt>{entry}</dt>
            <dd>{cell(entry)}</dd>
          </div>
        ))}
      </dl>
    </div>
  );
}

function Cell({
  value,
  before,
  isChanged,
}: {
  readonly value: EncodedValue | undefined;
  readonly before: EncodedValue | undefined;
  readonly isChanged: boolean;
}): ComponentChild {
  if (value === undefined) return null;
  if (!isChanged || before === undefined) return <ValueView value={value} />;
  return (
    <ins class="changed">
      <del>
        <Data text={showValue(before).replace(/^(.{30}).+/su, "$1…")} />
      </del>{" "}
      <ValueView value={value} />
    </ins>
  );
}

/** Lets the reader hide variables. The address remembers them. */
export function VariableChoice({
  shown: { path },
  hidden,
}: {
  readonly shown: ShownPath;
  readonly hidden: readonly string[];
}): ComponentChild {
  const names = Object.keys(path.initial as object);
  const toggle = (name: string): void => {
    const next = hidden.includes(name) ? hidden.filter((each) => each !== name) : [...hidden, name];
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

/** Variables that say nothing about this path: they have one value from its beginning to its end. */
export function unchangedVariables({ path }: ShownPath): readonly string[] {
  if (path.steps.length === 0) return [];
  const changed = new Set(path.steps.flatMap(({ changes }) => changes.map(({ entry }) => variableOf(entry))));
  return Object.keys(path.initial as object).filter((name) => !changed.has(name));
}
