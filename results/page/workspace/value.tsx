import type { ComponentChild } from "preact";
import { showValue, type EncodedValue } from "../../../checkers/models/index.ts";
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
        {parts.map(({ label, part }, index) => (
          <li key={index}>
            {label === "" ? null : <b>{label} </b>}
            <ValueView value={part} />
          </li>
        ))}
      </ul>
    </details>
  );
}

interface LabelledPart {
  /** A position such as "1.", the name of a field, or a key. "" for an element of a set. */
  readonly label: string;
  readonly part: EncodedValue;
}

type TableEntry = readonly [key: EncodedValue, entry: EncodedValue];

/** The elements of a sequence or a set, or the fields of a record and the entries of a table. */
function partsOf(value: EncodedValue): readonly LabelledPart[] {
  if (typeof value !== "object" || value === null) return [];
  if (Array.isArray(value))
    return (value as readonly EncodedValue[]).map((part, index) => ({ label: `${index + 1}.`, part }));

  // Keys that begin with "#" come from `encodeValue`, and are not fields. A set is `{"#set": [1, 2]}`, and a
  // table is `{"#map": [[key, entry], ...]}`.
  const record = value as { readonly [name: string]: EncodedValue };
  const { "#set": set, "#map": map } = record;
  if (Array.isArray(set)) return (set as readonly EncodedValue[]).map((part) => ({ label: "", part }));
  const table = Array.isArray(map) ? (map as readonly TableEntry[]) : [];
  const fields = Object.entries(record)
    .filter(([name]) => !name.startsWith("#"))
    .map(([label, part]) => ({ label, part }));
  const entries = table.map(([key, part]) => ({ label: showValue(key), part }));
  return [...fields, ...entries];
}
