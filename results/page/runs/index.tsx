import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { type Entry, type StoreIndex, indexId } from "../common/data.ts";
import { EntryBadge, EntryLink, Head } from "../common/entry.tsx";
import { duration } from "../common/format.ts";
import { Show, useLoaded } from "../common/loading.tsx";
import { setParameters } from "../common/route.ts";
import { store } from "../common/store.ts";
import { Data } from "../common/text.tsx";
import type { ViewProps } from "../common/view.ts";
import { choicesOf, matches, type RunFilter } from "./filter.ts";
import "./runs.css";

/** Everything that the store holds, the newest first. */
export function Runs({ parameters }: ViewProps): ComponentChild {
  const index = useLoaded(() => store.index(), [], indexId);
  return (
    <Show loaded={index} what="the list of results">
      {(index) => (
        <>
          <Head headline={summaryOf(index)}>
            <Data text={`The results in ${index.folder}`} />
          </Head>
          {index.entries.length === 0 ? (
            <FirstSteps />
          ) : (
            <List
              entries={index.entries}
              filter={{
                kind: parameters.get("kind") ?? "",
                verdict: parameters.get("verdict") ?? "",
                words: parameters.get("words") ?? "",
              }}
            />
          )}
        </>
      )}
    </Show>
  );
}

function summaryOf({ entries, folder }: StoreIndex): string {
  if (entries.length === 0) return `${folder} has no results yet.`;
  const violated = entries.filter(({ outcome }) => outcome === "violated").length;
  return `${violated} of ${entries.length} results show a violation.`;
}

function FirstSteps(): ComponentChild {
  return (
    <section>
      <p>This page shows new results as soon as they begin. Make one:</p>
      <pre>
        {`zabcheck run register                          # clients and faults on an ensemble in this process
zabcheck explore zab --variant half-quorum     # a counterexample of a model
zabcheck nightly embedded                      # many runs, summarised`}
      </pre>
    </section>
  );
}

/** The number of lines that are drawn at first. */
const linesMax = 200;

function List({
  entries,
  filter,
}: {
  readonly entries: readonly Entry[];
  readonly filter: RunFilter;
}): ComponentChild {
  const [isWhole, setWhole] = useState(false);
  const found = entries.filter((entry) => matches(entry, filter));
  const shownEntries = isWhole ? found : found.slice(0, linesMax);
  return (
    <>
      <Filters entries={entries} filter={filter} />
      {found.length === 0 ? <p>Nothing matches.</p> : null}
      <section>
        <table class="results">
          <thead>
            <tr>
              <th>verdict</th>
              <th>what ran</th>
              <th>what happened</th>
              <th class="number">duration</th>
              <th class="number">started, UTC</th>
            </tr>
          </thead>
          <tbody>
            {shownEntries.map((entry) => (
              <Line key={entry.id} entry={entry} />
            ))}
          </tbody>
        </table>
      </section>
      {shownEntries.length === found.length ? null : (
        <button type="button" onClick={() => setWhole(true)}>
          Show {found.length - shownEntries.length} more
        </button>
      )}
    </>
  );
}

function Filters({
  entries,
  filter,
}: {
  readonly entries: readonly Entry[];
  readonly filter: RunFilter;
}): ComponentChild {
  const { kinds, verdicts } = choicesOf(entries);
  return (
    <div class="filters" role="search">
      <Choice name="kind" label="Kind" choices={kinds} chosen={filter.kind} />
      <Choice name="verdict" label="Verdict" choices={verdicts} chosen={filter.verdict} />
      <label>
        Words{" "}
        <input
          type="search"
          value={filter.words}
          onInput={({ currentTarget }) => setParameters({ words: currentTarget.value || undefined })}
        />
      </label>
    </div>
  );
}

function Choice({
  name,
  label,
  choices,
  chosen,
}: {
  readonly name: string;
  readonly label: string;
  readonly choices: readonly string[];
  readonly chosen: string;
}): ComponentChild {
  return (
    <label>
      {label}{" "}
      <select
        value={chosen}
        onChange={({ currentTarget }) => setParameters({ [name]: currentTarget.value || undefined })}
      >
        <option value="">all</option>
        {choices.map((choice) => (
          <option key={choice} value={choice}>
            {choice}
          </option>
        ))}
      </select>
    </label>
  );
}

function Line({ entry }: { readonly entry: Entry }): ComponentChild {
  const { title, setup = "", headline, startedAt, endedAt } = entry;
  return (
    <tr>
      <td>
        <EntryBadge entry={entry} />
      </td>
      <td class="result">
        <EntryLink entry={entry}>
          <Data text={title.slice(0, 200)} />
        </EntryLink>
        <div class="setup">
          <Data text={setup} max={160} />
        </div>
      </td>
      <td class="happened">
        <Data text={headline} isSentence />
      </td>
      <td class="number">{endedAt === null ? "" : duration(Date.parse(endedAt) - Date.parse(startedAt))}</td>
      <td class="number">{startedAt.slice(0, 16).replace("T", " ")}</td>
    </tr>
  );
}
