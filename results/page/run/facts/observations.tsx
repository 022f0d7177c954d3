import type { ComponentChild } from "preact";
import type { Observation } from "../../../../checkers/observations/observation.ts";
import { Data } from "../../common/text.tsx";

/** What an application did. */
export function Observations({
  observations,
}: {
  readonly observations: readonly Observation[];
}): ComponentChild {
  return (
    <section id="observations">
      <h2>
        What the application did <span class="note">guessed from its requests; these are not verdicts</span>
      </h2>
      {observations.map((each, at) => (
        <Table key={each.name} table={each} isOpen={at === 0} />
      ))}
    </section>
  );
}

/** A table that the reader can fold. */
export function Table({
  table: { name, summary, columns, rows },
  isOpen,
}: {
  readonly table: Observation;
  readonly isOpen: boolean;
}): ComponentChild {
  return (
    <details open={isOpen}>
      <summary>
        <b>{name}</b> <Data text={summary} max={400} />
      </summary>
      <div class="scroll tall" tabIndex={0}>
        <table>
          <thead>
            <tr>
              {columns.map((column, i) => (
                <th key={column} class={typeof rows[0]?.[i] === "number" ? "number" : undefined}>
                  {column}
                </th>
              ))}
            </tr>
          </thead>
          <tbody>
            {rows.map((row, i) => (
              <tr key={i}>
                {row.map((cell, k) =>
                  typeof cell === "number" ? (
                    <td key={k} class="number">
                      {cell}
                    </td>
                  ) : (
                    <td key={k}>
                      <Data text={cell} max={400} />
                    </td>
                  ),
                )}
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </details>
  );
}
