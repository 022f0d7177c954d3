import type { ComponentChild } from "preact";
import type { DescribedPath, BrokenFor, CheckedProperty } from "../../../checkers/models/index.ts";
import { Data } from "../common/text.tsx";
import "./properties.css";

interface Status {
  readonly mark: string;
  readonly word: string;
}

/** What the reader sees of a property in one state. Its value is null if the state does not exercise it. */
function statusOf(property: CheckedProperty, step: number): Status {
  const value = property.values[step] ?? null;
  if (value === null) return { mark: "–", word: "not exercised" };
  if (isSafetyProperty(property))
    return value ? { mark: "✓", word: "holds" } : { mark: "✕", word: "violated" };
  return value ? { mark: "●", word: "reached" } : { mark: "○", word: "not reached" };
}

/**
 * What each property says about the state after a step. The path's own property and the broken ones come
 * first.
 */
export function Properties({
  shown,
  step,
}: {
  readonly shown: DescribedPath;
  readonly step: number;
}): ComponentChild {
  const properties = shown.details.properties;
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
  property,
  step,
}: {
  readonly property: CheckedProperty;
  readonly step: number;
}): ComponentChild {
  const { name, meaning, broken } = property;
  const { mark, word } = statusOf(property, step);
  const statusClass = word.replaceAll(" ", "-");
  const why = broken[step];
  return (
    <div class={`property ${statusClass}`}>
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

/**
 * Why a property is violated. `part` is the piece of its condition that is false, and `values` are the
 * expressions in that piece with their values. Without a `part`, the table names the property's parameters
 * (`of`, such as "s1, s2"), unless it has none.
 */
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
