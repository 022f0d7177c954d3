import type { ComponentChild } from "preact";
import type { Observation } from "../../../../checkers/histories/applications/index.ts";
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
        What the application did{" "}
        <span class="note">from its requests and probes; these are not verdicts</span>
      </h2>
      {observations.map((table, index) => {
        const title = (
          <>
            <b>{table.name}</b> <Data text={table.summary} max={400} />
          </>
        );
        if (table.rows.length === 0) return <p key={table.name}>{title}</p>;
        return (
          <details key={table.name} open={index === 0}>
            <summary>{title}</summary>
            <Table table={table} />
          </details>
        );
      })}
    </section>
  );
}

/** A table. Rows whose first cell is in `marked` are highlighted. */
export function Table({
  table: { columns, rows },
  marked = [],
}: {
  readonly table: Observation;
  readonly marked?: readonly string[];
}): ComponentChild {
  return (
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
            <tr key={i} class={marked.includes(String(row[0])) ? "marked" : undefined}>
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
  );
}
