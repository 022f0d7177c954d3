import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { describeKind, showValue } from "../../../checkers/exploration/index.ts";
import { setParameters } from "../common/route.ts";
import { Data } from "../common/text.tsx";
import { entriesOf, stateAt, type DiagramRow, type ShownPath } from "../workspace/path.ts";
import { Steps } from "../workspace/steps.tsx";
import { storyboardOf } from "../workspace/path-storyboard.ts";
import { useStepKeys } from "../workspace/panes.tsx";
import { align, type AlignedRow } from "./align.ts";
import "./compare.css";

/** Two paths side by side. Steps that agree share a row. */
export function Compare({
  left,
  right,
  parameters,
}: {
  readonly left: ShownPath;
  readonly right: ShownPath;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const rows = useMemo(() => align(left, right), [left, right]);
  const requestedRow = Number(parameters.get("row") ?? rows.length - 1);
  const at = Number.isInteger(requestedRow) ? Math.max(0, Math.min(rows.length - 1, requestedRow)) : 0;
  const choose = (row: number): void => setParameters({ row });
  useStepKeys(at, rows.length - 1, choose);
  // The first row has the initial states, and no step.
  const agreeing = rows.slice(1).filter((row) => row.left !== null && row.right !== null).length;
  return (
    <div class="compared">
      <p>
        {agreeing} {agreeing === 1 ? "step agrees" : "steps agree"}. The arrow keys, Home and End walk along
        both paths.
      </p>
      <div class="sides">
        {(["left", "right"] as const).map((side) => {
          const shownPath = { left, right }[side];
          const sideRows = diagramRows(rows, side);
          const head = (
            <h2>
              <Data text={shownPath.details?.finding?.sentence ?? describeKind(shownPath.path)} />
            </h2>
          );
          return (
            <Steps
              key={side}
              board={storyboardOf(shownPath)}
              rows={sideRows}
              step={lastStepUpTo(rows, at, side)}
              chooseRow={choose}
              head={head}
            />
          );
        })}
      </div>
      <Differences
        left={stateAt(left.path, lastStepUpTo(rows, at, "left"))}
        right={stateAt(right.path, lastStepUpTo(rows, at, "right"))}
      />
    </div>
  );
}

/** The rows of one side, with a gap where only the other side has a step. */
function diagramRows(rows: readonly AlignedRow[], side: keyof AlignedRow): readonly DiagramRow[] {
  return rows.map((row) => {
    const step = row[side];
    return step === null ? { isGap: true } : { step, isAlone: row.left === null || row.right === null };
  });
}

/** The last step of a side that is in this row or above it. */
function lastStepUpTo(rows: readonly AlignedRow[], at: number, side: keyof AlignedRow): number {
  return rows.slice(0, at + 1).findLast((row) => row[side] !== null)?.[side] ?? 0;
}

type State = Parameters<typeof entriesOf>[0];

function Differences({ left, right }: { readonly left: State; readonly right: State }): ComponentChild {
  const one = entriesOf(left);
  const other = entriesOf(right);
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
      <div class="scroll" tabIndex={0}>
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
