import type { ComponentChild } from "preact";
import { formatZxid } from "../../../model/zxid.ts";
import type { KeptHistory } from "../../exploration/kept-exploration.ts";
import { Data } from "../common/text.tsx";

/** The histories of the path, and those with a violation or an anomaly, as their clients saw them. */
export function Histories({ histories }: { readonly histories: readonly KeptHistory[] }): ComponentChild {
  return histories.map(({ property, kind, anomaly, events }, index) => (
    <section key={index} class="history">
      <h2>
        {
          {
            violation: `A history that violates ${property}`,
            anomaly: `A history that shows ${anomaly ?? "an anomaly"}`,
            path: `What clients see on the path of ${property}`,
          }[kind]
        }
      </h2>
      <div class="scroll" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th class="number">event</th>
              <th>process</th>
              <th />
              <th>operation</th>
              <th />
              <th>zxid</th>
              <th>server</th>
            </tr>
          </thead>
          <tbody>
            {events.map(({ index, process, type, f, value, zxid, server }) => (
              <tr key={index}>
                <td class="number">{index}</td>
                <td>{process}</td>
                <td>{type}</td>
                <td>{f}</td>
                <td>
                  <Data text={plainFields(value)} />
                </td>
                <td>{zxid === undefined ? "" : formatZxid(zxid)}</td>
                <td>{server ?? ""}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </section>
  ));
}

/** The fields that are not records themselves. */
function plainFields(value: KeptHistory["events"][number]["value"]): string {
  const fields = Object.entries(typeof value === "object" && value !== null ? value : { value });
  return fields
    .filter(([, field]) => typeof field !== "object" || field === null)
    .map(([name, field]) => `${name} ${JSON.stringify(field)}`)
    .join(", ");
}
