import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { describeKind } from "../../../checkers/exploration/index.ts";
import type { KeptExploration } from "../../exploration/kept-exploration.ts";
import { CommandLine } from "../common/command.tsx";
import type { Entry, Listing } from "../common/data.ts";
import { EntryBadge, EntryHead, EntryPage, Files, Head } from "../common/entry.tsx";
import { count } from "../common/format.ts";
import { Show, useLoaded } from "../common/loading.tsx";
import { setParameters } from "../common/route.ts";
import { store } from "../common/store.ts";
import { Tabs } from "../common/tabs.tsx";
import { Data } from "../common/text.tsx";
import { VerdictSection } from "../common/verdicts.tsx";
import type { ViewProps } from "../common/view.ts";
import { LiveExploration } from "../live/exploration.tsx";
import type { ShownPath } from "../workspace/path.ts";
import { Save } from "../workspace/save.tsx";
import { Compare } from "./compare.tsx";
import { Coverage, Explored } from "./coverage.tsx";
import { Found } from "./found.tsx";
import { Histories } from "./histories.tsx";

/** The exploration of a model, with its counterexample if it found one. */
export function Exploration({ path, parameters }: ViewProps): ComponentChild {
  return (
    <EntryPage id={path}>
      {(listing) => {
        const has = (file: string): boolean => listing.files.some(({ path }) => path === file);
        return has("exploration.json") && listing.entry.state !== "unreadable" ? (
          <Loaded listing={listing} parameters={parameters} />
        ) : (
          <>
            <EntryHead entry={listing.entry} />
            {has("progress.jsonl") ? <LiveExploration id={path} /> : null}
            <Files listing={listing} />
          </>
        );
      }}
    </EntryPage>
  );
}

interface Props {
  readonly listing: Listing;
  readonly parameters: URLSearchParams;
}

function Loaded(props: Props): ComponentChild {
  const { id } = props.listing.entry;
  const kept = useLoaded(() => store.json<KeptExploration>(id, "exploration.json"), [id], id);
  return (
    <Show loaded={kept} what="the exploration">
      {(exploration) => <Details {...props} exploration={exploration} />}
    </Show>
  );
}

function Details({
  listing,
  parameters,
  exploration,
}: Props & { readonly exploration: KeptExploration }): ComponentChild {
  const { entry } = listing;
  const { result, histories = [], others = [] } = exploration;
  const paths = useMemo(() => [pathIn(exploration) ?? [], others].flat(), [exploration]);
  const shown = paths.find(({ path }) => path.property === parameters.get("property")) ?? paths[0];
  const again = (): ComponentChild => (
    <>
      <section id="again">
        <h2>How to run it again</h2>
        <CommandLine command={exploration.command} />
      </section>
      {shown === undefined ? null : (
        <section>
          <h2>Save the path</h2>
          <Save shown={shown} name={`${result.model}-${shown.path.property}`} />
        </section>
      )}
      <Files listing={listing} />
    </>
  );
  const verdicts = {
    name: "verdicts",
    title: "Verdicts",
    content: () => <VerdictSection verdicts={result.verdicts} />,
  };
  // A simulation that found nothing keeps one walk as an example.
  const isSample = shown?.path.kind === "walk";
  return (
    <>
      {shown === undefined || isSample ? (
        <EntryHead entry={entry}>
          <span>{count(result.distinct)} states</span>
        </EntryHead>
      ) : (
        <PathHead entry={entry} exploration={exploration} shown={shown} paths={paths} />
      )}
      <Tabs
        parameters={parameters}
        aside={<Cause exploration={exploration} shown={shown} />}
        tabs={[
          isSample && verdicts,
          shown !== undefined && {
            name: "path",
            title: isSample ? "A random walk" : shown.path.kind === "witness" ? "Path" : "Counterexample",
            content: () => (
              <Found
                key={shown.path.property}
                exploration={exploration}
                shown={shown}
                parameters={parameters}
              />
            ),
          },
          !isSample && verdicts,
          histories.length > 0 && {
            name: "histories",
            title: "Histories",
            content: () => <Histories histories={histories} />,
          },
          {
            name: "coverage",
            title: "Bounds and coverage",
            content: () => (
              <>
                <Explored exploration={exploration} />
                <Coverage exploration={exploration} />
              </>
            ),
          },
          shown !== undefined && {
            name: "compare",
            title: "Compare",
            content: () => <Beside id={entry.id} shown={shown} paths={paths} parameters={parameters} />,
          },
          { name: "again", title: "Repeat and save", content: again },
        ]}
      />
    </>
  );
}

/** The counterexample of an exploration. Undefined if it has none. */
function pathIn({ result, spaceTime, words = [], details }: KeptExploration): ShownPath | undefined {
  const { counterexample: path } = result;
  if (path === null || spaceTime === null) return undefined;
  return { path, spaceTime, words, ...(details === undefined ? {} : { details }) };
}

/** What happened, and what was expected instead. */
function PathHead({
  entry,
  exploration: { result },
  shown: { path, details },
  paths,
}: {
  readonly entry: Entry;
  readonly exploration: KeptExploration;
  readonly shown: ShownPath;
  readonly paths: readonly ShownPath[];
}): ComponentChild {
  const { release } = result.parameters;
  const meaning = result.verdicts.find(({ name }) => name === path.property)?.meaning;
  return (
    <Head badge={<EntryBadge entry={entry} />} says={details?.finding?.sentence ?? describeKind(path)}>
      <b>
        <Data text={`The model ${result.model}${release === undefined ? "" : ` ${release}`}`} />
      </b>
      {meaning === undefined || path.kind === "witness" ? null : (
        <span>
          Expected: <Data text={meaning} />
        </span>
      )}
      <span>
        {paths.length < 2 ? (
          <Data text={path.property} />
        ) : (
          <select
            aria-label="property"
            value={path.property}
            onChange={({ currentTarget }) =>
              setParameters({ property: currentTarget.value, step: undefined })
            }
          >
            {paths.map((each) => (
              <option key={each.path.property}>{each.path.property}</option>
            ))}
          </select>
        )}
      </span>
    </Head>
  );
}

/** The seeded defect, or the known defect without which the path is not possible. */
function Cause({
  exploration: { result, about },
  shown,
}: {
  readonly exploration: KeptExploration;
  readonly shown: ShownPath | undefined;
}): ComponentChild {
  const [issue] = result.verdicts.find(({ name }) => name === shown?.path.property)?.issues ?? [];
  if (issue === undefined && about?.variant === undefined) return null;
  return (
    <p class="cause">
      <b>
        <Data text={issue?.issue ?? `Seeded defect ${result.variant}`} />:
      </b>{" "}
      <Data text={issue?.summary ?? about?.variant ?? ""} />
    </p>
  );
}

/** A counterexample beside another one: of the same exploration, or of another. */
function Beside({
  id,
  shown,
  paths,
  parameters,
}: {
  readonly id: string;
  readonly shown: ShownPath;
  readonly paths: readonly ShownPath[];
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const wanted = parameters.get("with") ?? "";
  const other = useLoaded(async (): Promise<ShownPath | undefined> => {
    const own = paths.find(({ path }) => `.${path.property}` === wanted);
    if (wanted === "" || own !== undefined) return own;
    return pathIn(await store.json<KeptExploration>(wanted, "exploration.json"));
  }, [id, wanted]);
  return (
    <section>
      <CompareChoice id={id} own={paths.filter((each) => each !== shown)} wanted={wanted} />
      <Show loaded={other} what="the other counterexample">
        {(right) =>
          right === undefined ? null : <Compare left={shown} right={right} parameters={parameters} />
        }
      </Show>
    </section>
  );
}

/** Chooses what to show next to the counterexample. */
function CompareChoice({
  id,
  own,
  wanted,
}: {
  readonly id: string;
  readonly own: readonly ShownPath[];
  readonly wanted: string;
}): ComponentChild {
  const index = useLoaded(() => store.index(), []);
  const entries = index.state === "loaded" ? index.value.entries : [];
  // An exploration that has ended without an outcome shows a witness.
  const others = entries.filter(
    (entry) =>
      entry.kind === "exploration" &&
      entry.id !== id &&
      (entry.outcome === "violated" || (entry.outcome === null && entry.state === "ended")),
  );
  if (own.length + others.length === 0) return <p>There is no other counterexample to compare it with.</p>;
  return (
    <p class="compare-choice">
      <label>
        Compare with{" "}
        <select
          value={wanted}
          onChange={({ currentTarget: { value } }) =>
            setParameters({ with: value === "" ? undefined : value, row: undefined }, { asNewPage: true })
          }
        >
          <option value="">nothing</option>
          {own.map(({ path }) => (
            <option key={path.property} value={`.${path.property}`}>
              {path.property} of this exploration
            </option>
          ))}
          {others.map((entry) => (
            <option key={entry.id} value={entry.id}>
              {entry.title}, {entry.id.slice(entry.id.lastIndexOf("/") + 1)}
            </option>
          ))}
        </select>
      </label>
    </p>
  );
}
