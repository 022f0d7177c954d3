import type { ComponentChild } from "preact";
import type { BrokenFor, CheckedProperty } from "../../../checkers/exploration/index.ts";
import { Data } from "../common/text.tsx";
import type { ShownPath } from "./path.ts";
import "./properties.css";

const marks = {
  invariant: { true: ["✓", "holds"], false: ["✕", "violated"] },
  step: { true: ["✓", "holds"], false: ["✕", "violated"] },
  goal: { true: ["●", "reached"], false: ["○", "not reached"] },
  witness: { true: ["●", "reached"], false: ["○", "not reached"] },
} as const;

/**
 * What each property says about the state after a step. The path's own property and the broken ones come
 * first.
 */
export function Properties({
  shown,
  step,
}: {
  readonly shown: ShownPath;
  readonly step: number;
}): ComponentChild {
  const properties = shown.details?.properties ?? [];
  const first = properties.filter(
    (property) =>
      property.name === shown.path.property ||
      (isSafetyProperty(property) && property.values[step] === false),
  );
  const otherProperties = properties.filter((property) => !first.includes(property));
  return (
    <div class="properties">
      {[...first, ...otherProperties].map((each) => (
        <Property key={each.name} property={each} step={step} />
      ))}
    </div>
  );
}

function isSafetyProperty({ kind }: CheckedProperty): boolean {
  return kind === "invariant" || kind === "step";
}

function Property({
  property: { name, meaning, kind, values, broken },
  step,
}: {
  readonly property: CheckedProperty;
  readonly step: number;
}): ComponentChild {
  const value = values[step] ?? null;
  const [mark, word] = value === null ? ["–", "not exercised"] : marks[kind][`${value}`];
  const why = broken[step];
  return (
    <div class={`property ${word.replaceAll(" ", "-")}`}>
      <p>
        <b>
          <span aria-hidden="true">{mark}</span> <Data text={name} />
        </b>{" "}
        {word}
      </p>
      {meaning === undefined ? null : (
        <p class="note">
          <Data text={meaning} max={1000} />
        </p>
      )}
      {why === undefined ? null : <Why why={why} />}
    </div>
  );
}

/** What is false, and the values that it is about. */
function Why({ why: { of, part, values = [] } }: { readonly why: BrokenFor }): ComponentChild {
  return (
    <table class="why">
      <tbody>
        {part !== undefined || of === "" ? null : (
          <tr>
            <th scope="row">for</th>
            <td>
              <Data text={of} />
            </td>
          </tr>
        )}
        {part === undefined ? null : (
          <tr>
            <th scope="row">false</th>
            <td>
              <Data text={part} />
            </td>
          </tr>
        )}
        {values.map(([expression, value]) => (
          <tr key={expression}>
            <th scope="row">
              <Data text={expression} />
            </th>
            <td>
              <Data text={value} />
            </td>
          </tr>
        ))}
      </tbody>
    </table>
  );
}
