import type { ComponentChild } from "preact";
import { useMemo, useReducer, useEffect, useRef, useState } from "preact/hooks";
import type { Event as HistoryEvent } from "../../../model/history/index.ts";
import { plural } from "../../../model/plural.ts";
import { type ByRow, type Operations, noRow } from "./history/operations.ts";
import { describeEvent } from "../../text/event-text.ts";
import { setParameters } from "../common/route.ts";
import { Data, visible } from "../common/text.tsx";
import type { NameList } from "./history/history.ts";
import type { History } from "./history/history.ts";
import { groupings, type Grouping } from "./timeline/groups.ts";
import { outcomes, type Filter } from "./timeline/lanes.ts";
import type { Search } from "./timeline/search.tsx";
import type { TimelineView } from "./timeline/timeline.tsx";
import { type TimeWindow } from "./timeline/time-window.ts";
import { clearSelection, selectOperation, selectTime } from "./history/moment.ts";

const groupingLabels: { readonly [grouping in Grouping]: string } = {
  process: "client",
  key: "znode",
  server: "server",
};

/** One click changes the length of the visible period by this factor. */
const zoomStep = 2.5;

interface ControlsProps {
  readonly view: TimelineView;
  readonly grouping: Grouping;
  readonly filter: Filter;
  readonly search: Search;
}

/** Controls what the timeline shows, and which period. */
export function Controls({ view, grouping, filter, search }: ControlsProps): ComponentChild {
  const { history, window, selected, focus } = view;
  const isFiltered = grouping !== "process" || Object.keys(filter).length > 0;
  const [showsFilters, setShowsFilters] = useState(isFiltered);
  // A filter in the address opens the panel. Clearing the last filter does not close it under the reader's
  // hand.
  useEffect(() => setShowsFilters((was) => was || isFiltered), [isFiltered]);
  return (
    <div class="controls">
      <div class="line">
        <button type="button" aria-label="Zoom in" onClick={() => window.zoomSmoothly(1 / zoomStep)}>
          +
        </button>
        <button type="button" aria-label="Zoom out" onClick={() => window.zoomSmoothly(zoomStep)}>
          −
        </button>
        <button type="button" onClick={() => window.glideTo(0, window.spanNs)}>
          Whole run
        </button>
        {focus === undefined ? null : (
          <button
            type="button"
            class="to-violation"
            onClick={() => {
              clearSelection();
              window.glideTo(focus.from, focus.to);
            }}
          >
            Go to the violation
          </button>
        )}
        <VisiblePeriod window={window} />
        <SearchBox search={search} history={history} selected={selected} />
        <button type="button" aria-expanded={showsFilters} onClick={() => setShowsFilters(!showsFilters)}>
          Filters
        </button>
      </div>
      {search.event === undefined ? null : <FoundEvent event={search.event} history={history} />}
      {showsFilters ? <Filters view={view} grouping={grouping} filter={filter} /> : null}
    </div>
  );
}

function Filters({ view, grouping, filter }: Omit<ControlsProps, "search">): ComponentChild {
  const { history } = view;
  return (
    <div class="line">
      <fieldset>
        <legend>Rows</legend>
        {groupings.map((option) => (
          <label key={option}>
            <input
              type="radio"
              name="by"
              checked={option === grouping}
              onChange={() => setParameters({ by: option === "process" ? undefined : option })}
            />
            {groupingLabels[option]}
          </label>
        ))}
      </fieldset>
      <Choice
        name="process"
        word="process"
        names={history.processes}
        operations={history.operations}
        filter={filter}
      />
      <Choice name="key" word="znode" names={history.keys} operations={history.operations} filter={filter} />
      <Choice
        name="server"
        word="server"
        names={history.servers}
        operations={history.operations}
        filter={filter}
      />
      <select
        aria-label="outcome"
        value={filter.outcome ?? ""}
        onChange={({ currentTarget }) => setParameters({ outcome: currentTarget.value || undefined })}
      >
        <option value="">any outcome</option>
        {outcomes.map((option) => (
          <option key={option} value={option}>
            {option}
          </option>
        ))}
      </select>
    </div>
  );
}

/** The values that a list offers, the most frequent ones. */
const choicesMax = 500;

function Choice({
  name,
  word,
  names,
  operations,
  filter,
}: {
  readonly name: "process" | "key" | "server";
  readonly word: string;
  readonly names: NameList;
  readonly operations: Operations;
  readonly filter: Filter;
}): ComponentChild {
  const offered = useMemo(() => mostFrequent(names, operations.count, operations[name]), [names]);
  const chosen = filter[name];
  // The address may name a value that is too rare to be offered. The list must still show it.
  const all = chosen === undefined || offered.includes(chosen) ? offered : [chosen, ...offered];
  return (
    <select
      aria-label={word}
      value={chosen ?? ""}
      onChange={({ currentTarget }) => setParameters({ [name]: currentTarget.value || undefined })}
    >
      <option value="">every {word}</option>
      {all.map((option) => (
        <option key={option} value={option}>
          {name === "process" ? "process " : ""}
          {visible(option.slice(0, 80))}
        </option>
      ))}
    </select>
  );
}

/** The most frequent names, in alphabetical order. `column` has each operation's number in `names`. */
function mostFrequent(names: NameList, count: number, column: ByRow): readonly string[] {
  const counts = new Float64Array(names.length);
  for (let row = 0; row < count; row++) counts[column(row)]!++;
  const order = [...counts.keys()]
    .filter((number) => counts[number]! > 0)
    .sort((a, b) => counts[b]! - counts[a]!);
  return order
    .slice(0, choicesMax)
    .map((number) => names.at(number))
    .filter((text) => text !== "")
    .sort(new Intl.Collator("en", { numeric: true }).compare);
}

function SearchBox({
  search: { text, rows, error },
  history,
  selected,
}: {
  readonly search: Search;
  readonly history: History;
  readonly selected: number;
}): ComponentChild {
  const input = useRef<HTMLInputElement>(null);
  // The browser's Back changes the text, too.
  useEffect(() => {
    input.current!.value = text;
  }, [text]);
  /** Wraps around at the ends of the history. */
  const selectMatch = (direction: "next" | "previous"): void => {
    if (rows === undefined || rows.length === 0) return;
    // `rows` ascend. Without a selection, `selected` is -1, so the next match is the first.
    const next = rows.find((row) => row > selected) ?? rows[0]!;
    const previous = rows.findLast((row) => row < selected) ?? rows.at(-1)!;
    selectOperation(history, direction === "next" ? next : previous);
  };
  const submit = (event: Event): void => {
    event.preventDefault();
    const wanted = input.current?.value ?? "";
    // Submitting the same text again steps through its matches.
    if (wanted === text) selectMatch("next");
    else setParameters({ find: wanted || undefined });
  };
  const progress = rows === undefined ? "searching …" : `in ${plural(rows.length, "operation")}`;

  return (
    <form class="search" role="search" onSubmit={submit}>
      <input
        ref={input}
        type="search"
        placeholder="event, zxid or text"
        aria-label="find an event, a zxid, a client, an operation, a path or a value"

        onInput={({ currentTarget }) => currentTarget.value === "" && setParameters({ find: undefined })}
      />
      <button type="submit">Find</button>
      {text === "" ? null : (
        <span role="status">{error === undefined ? progress : "The history cannot be searched."}</span>
      )}
      {rows === undefined || rows.length === 0 ? null : (
        <>
          <button type="button" aria-label="previous match" onClick={() => selectMatch("previous")}>
            ‹
          </button>
          <button type="button" aria-label="next match" onClick={() => selectMatch("next")}>
            ›
          </button>
        </>
      )}
    </form>
  );
}

/** An event of a watch, a session or a fault has no bar in the timeline, so its button selects its time. */
function FoundEvent({
  event,
  history,
}: {
  readonly event: HistoryEvent;
  readonly history: History;
}): ComponentChild {
  const show = (): void => {
    const row = history.rowOf(event);
    if (row === noRow) selectTime(event.time - history.read.originNs);
    else selectOperation(history, row, { asNewPage: true });
  };
  return (
    <div class="line found-event">
      <button type="button" onClick={show}>
        Go to {history.scale.nameOf(event.index)}
      </button>
      <span class="mono">
        <Data text={describeEvent(event, true)} max={240} />
      </span>
    </div>
  );
}

/** The visible period. It renders separately, because it changes with every movement. */
function VisiblePeriod({ window }: { readonly window: TimeWindow }): ComponentChild {
  const [, rerender] = useReducer((round: number) => round + 1, 0);
  useEffect(() => window.follow(() => rerender(undefined)), [window]);
  const precision = (window.to - window.from) / 100;
  return (
    <span class="seen">
      {window.scale.timeText(window.from, precision)} to {window.scale.timeText(window.to, precision)}
    </span>
  );
}
