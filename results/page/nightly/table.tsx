import type { ComponentChild } from "preact";

interface TableProps {
  readonly head: readonly string[];
  readonly rows: readonly (readonly ComponentChild[])[];
  /** True if all columns but the first hold numbers. */
  readonly hasNumbers?: boolean;
}

/** A table that scrolls sideways if it is too wide. */
export function Table({ head, rows, hasNumbers = false }: TableProps): ComponentChild {
  const classOf = (column: number): string => (hasNumbers && column > 0 ? "number" : "short");
  return (
    <div class="scroll" tabIndex={0}>
      <table>
        <thead>
          <tr>
            {head.map((title, column) => (
              <th key={title} class={classOf(column)}>
                {title}
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map((cells, row) => (
            <tr key={row}>
              {cells.map((cell, column) => (
                <td key={column} class={classOf(column)}>
                  {cell}
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
