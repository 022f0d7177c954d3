import type { ComponentChild } from "preact";
import { Data } from "../../common/text.tsx";
import type { Comparison } from "./comparison.ts";

/** The compared values side by side. A differing field has a sign, so that it does not rely on colour. */
export function ComparisonTable({ subject, sides, rows, rest }: Comparison): ComponentChild {
  return (
    <div class="comparison">
      <table>
        {subject === "" ? null : (
          <caption class="mono">
            <Data text={subject} max={120} />
          </caption>
        )}
        <thead>
          <tr>
            <th scope="col">Field</th>
            {sides.map((side, at) => (
              <th key={at} scope="col">
                <Data text={side} max={60} />
              </th>
            ))}
          </tr>
        </thead>
        <tbody>
          {rows.map(({ field, values, differs }) => (
            <tr key={field} class={differs ? "differs" : ""}>
              <th scope="row">
                {differs ? (
                  <span role="img" aria-label="differs:">
                    {"≠ "}
                  </span>
                ) : null}
                <Data text={field} max={60} />
              </th>
              {values.map((value, at) => (
                <td key={at} class="mono">
                  <Data text={value} max={160} />
                </td>
              ))}
            </tr>
          ))}
        </tbody>
      </table>
      {rest.length === 0 ? null : (
        <p class="rest">
          <span class="note">The rest of the response:</span>{" "}
          {rest.map(([name, value], at) => (
            <span key={at} class="field">
              <span class="note">
                <Data text={name} max={60} />
              </span>{" "}
              <span class="mono">
                <Data text={value} max={100} />
              </span>
            </span>
          ))}
        </p>
      )}
    </div>
  );
}
