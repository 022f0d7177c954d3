import type { ComponentChild } from "preact";
import { showValue, type EncodedValue } from "../../../checkers/exploration/index.ts";
import { Data } from "../common/text.tsx";

/** A value that is longer than this is folded at first. */
const charactersMax = 56;

/** A value of a model, as a specification would write it. A long one can be unfolded into its parts. */
export function ValueView({ value }: { readonly value: EncodedValue }): ComponentChild {
  const text = showValue(value);
  const parts = text.length > charactersMax ? partsOf(value) : [];
  if (parts.length === 0) return <Data text={text} max={charactersMax * 2} />;
  return (
    <details class="folded">
      <summary>
        <Data text={`${text.slice(0, charactersMax)}…`} />
      </summary>
      <ul>
        {parts.map(([name, part], index) => (
          <li key={index}>
            {name === "" ? null : <b>{name} </b>}
            <ValueView value={part} />
          </li>
        ))}
      </ul>
    </details>
  );
}

/** The elements of a set or a sequence, or the fields of a record. */
function partsOf(value: EncodedValue): readonly (readonly [string, EncodedValue])[] {
  if (typeof value !== "object" || value === null) return [];
  if (Array.isArray(value))
    return (value as readonly EncodedValue[]).map((part, index) => [`${index + 1}.`, part]);
  const record = value as { readonly [name: string]: EncodedValue };
  const { "#set": set, "#map": map } = record;
  if (Array.isArray(set)) return (set as readonly EncodedValue[]).map((part) => ["", part]);
  const fields = Object.entries(record).filter(([name]) => !name.startsWith("#"));
  const entries = Array.isArray(map) ? (map as readonly (readonly [EncodedValue, EncodedValue])[]) : [];
  return [...fields, ...entries.map(([key, part]) => [showValue(key), part] as const)];
}
