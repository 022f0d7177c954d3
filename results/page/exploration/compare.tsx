import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { showValue } from "../../../checkers/exploration/index.ts";
import { useKeys } from "../common/keyboard.ts";
import { setParameters } from "../common/route.ts";
import { Data, visible } from "../common/text.tsx";
import { align, type AlignedRow } from "./align.ts";
import { Diagram, headHeight, rowHeight } from "./diagram.tsx";
import { entriesOf, explainedAt, stateAt, wordsAt, type DiagramRow, type ShownPath } from "./path.ts";
import "./compare.css";

/** Two paths side by side. Steps that agree share a row. */
export function Compare({
  left,
  right,
  names,
  parameters,
}: {
  readonly left: ShownPath;
  readonly right: ShownPath;
  readonly names: readonly [string, string];
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const rows = useMemo(() => align(left, right), [left, right]);
  const given = Number(parameters.get("row") ?? rows.length - 1);
  const at = Number.isInteger(given) ? Math.max(0, Math.min(rows.length - 1, given)) : 0;
  const choose = (row: number): void => setParameters({ row: Math.max(0, Math.min(rows.length - 1, row)) });
  useKeys({
    ArrowDown: () => choose(at + 1),
    ArrowRight: () => choose(at + 1),
    ArrowUp: () => choose(at - 1),
    ArrowLeft: () => choose(at - 1),
    Home: () => choose(0),
    End: () => choose(rows.length - 1),
  });
  const sides = [
    { side: "left", shown: left, name: names[0] },
    { side: "right", shown: right, name: names[1] },
  ] as const;
  const agreeing = rows.filter((row) => row.left !== null && row.right !== null).length - 1;
  return (
    <div class="compared">
      <p>
        {agreeing} {agreeing === 1 ? "step agrees" : "steps agree"}. The arrow keys, Home and End walk along
        both paths.
      </p>
      <div class="sides">
        {sides.map(({ side, shown, name }) => (
          <div key={side} class="side">
            <h3>
              <Data text={name} />
            </h3>
            <div class="path-rows">
              <Steps shown={shown} rows={rows} side={side} at={at} choose={choose} />
              <div class="path-diagram">
                <Diagram
                  shown={shown}
                  rows={rows.map((row): DiagramRow =>
                    row[side] === null ? { isGap: true } : { step: row[side] },
                  )}
                  step={reached(rows, at, side)}
                  width={200}
                  choose={(step) => choose(rows.findIndex((row) => row[side] === step))}
                />
              </div>
            </div>
          </div>
        ))}
      </div>
      <Differences
        left={stateAt(left.path, reached(rows, at, "left"))}
        right={stateAt(right.path, reached(rows, at, "right"))}
      />
    </div>
  );
}

function Steps({
  shown,
  rows,
  side,
  at,
  choose,
}: {
  readonly shown: ShownPath;
  readonly rows: readonly AlignedRow[];
  readonly side: keyof AlignedRow;
  readonly at: number;
  readonly choose: (row: number) => void;
}): ComponentChild {
  return (
    <ol class="path-steps" style={{ marginTop: `${headHeight}px` }}>
      {rows.map((row, index) => {
        const step = row[side];
        const isAlone = row.left === null || row.right === null;
        return (
          <li key={index} class={isAlone ? "alone" : ""} style={{ height: `${rowHeight}px` }}>
            {step === null ? null : (
              <button
                type="button"
                aria-current={index === at ? "step" : undefined}
                onClick={() => choose(index)}
              >
                <b>{step}</b>
                <span title={visible(wordsAt(shown, step))}>{visible(explainedAt(shown, step))}</span>
              </button>
            )}
          </li>
        );
      })}
    </ol>
  );
}

/** The last step of a side that is in this row or above it. */
function reached(rows: readonly AlignedRow[], at: number, side: keyof AlignedRow): number {
  return rows.slice(0, at + 1).findLast((row) => row[side] !== null)?.[side] ?? 0;
}

type State = Parameters<typeof entriesOf>[0];

function Differences({ left, right }: { readonly left: State; readonly right: State }): ComponentChild {
  const [one, other] = [entriesOf(left), entriesOf(right)];
  const text = (entries: typeof one, name: string): string => {
    const value = entries.get(name);
    return value === undefined ? "(does not exist)" : showValue(value);
  };
  const different = [...new Set([...one.keys(), ...other.keys()])].filter(
    (name) => text(one, name) !== text(other, name),
  );
  if (different.length === 0) return <p>Here both are in the same state.</p>;
  return (
    <>
      <h3>Where the two states differ</h3>
      <div class="scroll">
        <table class="changes">
          <tbody>
            {different.map((name) => (
              <tr key={name}>
                <th scope="row">{name}</th>
                <td>
                  <Data text={text(one, name)} max={160} />
                </td>
                <td>
                  <Data text={text(other, name)} max={160} />
                </td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}
