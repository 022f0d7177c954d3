import type { ComponentChild } from "preact";
import { useMemo, useState } from "preact/hooks";
import {
  type DescribedPath,
  decodeValue,
  encodeValue,
  evaluate,
  parseExpression,
  showValue,
  type EncodedValue,
} from "../../../checkers/models/index.ts";
import { type Value, messageOf } from "../../../model/index.ts";
import { setParameters } from "../common/route.ts";
import { Data } from "../common/text.tsx";

/**
 * An expression that the reader entered, evaluated in every state. It is part of the address, so it is
 * untrusted: `evaluate` can access only the state.
 */
export function Expression({
  shown,
  step,
  text,
  choose,
}: {
  readonly shown: DescribedPath;
  readonly step: number;
  readonly text: string;
  readonly choose: (step: number) => void;
}): ComponentChild {
  // `typed` is what the field shows. It becomes `text`, and is evaluated, only when the form is submitted.
  const [typed, setTyped] = useState(text);
  const values = useMemo(() => (text === "" ? [] : valuesOf(shown, text)), [shown, text]);
  const example = exampleFor(shown);
  return (
    <form
      class="expression"
      onSubmit={(event) => {
        event.preventDefault();
        setParameters({ watch: typed.trim() === "" ? undefined : typed.trim() });
      }}
    >
      <label>
        Evaluate in every state{" "}
        <input
          type="text"
          value={typed}
          placeholder={example}
          spellcheck={false}
          autocomplete="off"
          onInput={(event) => setTyped(event.currentTarget.value)}
        />
      </label>
      <button type="submit">Evaluate</button>
      {values.length === 0 ? null : (
        <ol start={0}>
          {values.map((value, index) =>
            // Show the value only when it changes.
            index > 0 && value === values[index - 1] ? null : (
              <li key={index} class={isCurrent(values, index, step) ? "now" : ""}>
                <button type="button" onClick={() => choose(index)}>
                  {index}
                </button>{" "}
                <Data text={value} />
              </li>
            ),
          )}
        </ol>
      )}
    </form>
  );
}

/** Whether a value, which begins at `at`, is still that of the chosen step. */
function isCurrent(values: readonly string[], at: number, step: number): boolean {
  return at <= step && values.slice(at, step + 1).every((value) => value === values[at]);
}

/** The expression's value after each step, or the reason why it has none. */
function valuesOf({ path, spaceTime }: DescribedPath, text: string): readonly string[] {
  let node: ReturnType<typeof parseExpression>;
  try {
    node = parseExpression(text);
  } catch (error) {
    return [`This is not an expression: ${messageOf(error)}`];
  }
  // Besides `now`, an expression may name servers and clients, as in `now.role[s1]`. The lane "" is nobody's.
  const names = identitiesIn([path.initial, ...path.steps.flatMap(({ parameters }) => parameters)]);
  for (const lane of spaceTime.lanes) if (lane !== "") names.add(lane);
  const identities = [...names].map((name) => [name, decodeValue({ "#id": name })] as const);
  return [path.initial, ...path.steps.map(({ state }) => state)].map((state) => {
    try {
      const scope = new Map<string, unknown>([["now", decodeValue(state)], ...identities]);
      return showValue(encodeValue(evaluate(node, scope) as Value));
    } catch (error) {
      return `(${messageOf(error)})`;
    }
  });
}

/** The names of the identities that values contain: "s1". */
function identitiesIn(values: readonly EncodedValue[]): Set<string> {
  const names = new Set<string>();
  // An identity is encoded as `{"#id": "s1"}`. `stringify` serves only to visit every nested field.
  JSON.stringify(values, (key, value: unknown) => {
    if (key === "#id") names.add(String(value));
    return value;
  });
  return names;
}

/** "now.role[s1]": an example that is valid for this model. */
function exampleFor({ path, spaceTime }: DescribedPath): string {
  const [lane] = spaceTime.lanes;
  const entry = path.steps
    .flatMap(({ changes }) => changes)
    .find((change) => change.entry.endsWith(`[${lane}]`));
  return `now.${entry?.entry ?? Object.keys(path.initial as object)[0] ?? ""}`;
}
