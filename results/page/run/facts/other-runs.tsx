import type { ComponentChild } from "preact";
import { hrefOf } from "../../common/data.ts";
import { store } from "../../common/store.ts";
import { Data } from "../../common/text.tsx";

/** Links to the runs from which something was checked. `runs` are paths from the directory of this entry. */
export function OtherRuns({
  id,
  runs,
}: {
  readonly id: string;
  readonly runs: readonly string[];
}): ComponentChild {
  return (
    <section id="runs">
      <h2>Runs</h2>
      <ul class="files">
        {runs.map((path) => (
          <li key={path}>
            <a href={store.kind === "inlined" ? `${path}/report.html` : hrefOf("run", resolved(id, path))}>
              <Data text={path.replace(/^(\.\.\/)+/, "")} />
            </a>
          </li>
        ))}
      </ul>
    </section>
  );
}

function resolved(id: string, path: string): string {
  const parts = id.split("/");
  for (const part of path.split("/")) {
    if (part === "..") parts.pop();
    else if (part !== ".") parts.push(part);
  }
  return parts.join("/");
}
