import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { type DescribedPath, describeEffort, describeKind } from "../../../checkers/models/index.ts";
import type { KeptExploration } from "../../exploration/kept-exploration.ts";
import { CommandLine } from "../common/command.tsx";
import type { Listing } from "../common/data.ts";
import { EntryBadge, EntryHead, EntryPage, Files, Head, NightLink } from "../common/entry.tsx";
import { Show, useLoaded } from "../common/loading.tsx";
import { setParameters } from "../common/route.ts";
import { store } from "../common/store.ts";
import { type Tab, Tabs } from "../common/tabs.tsx";
import { Data } from "../common/text.tsx";
import { VerdictSection } from "../common/verdicts.tsx";
import type { ViewProps } from "../common/view.ts";
import { LiveExploration } from "../live/exploration.tsx";
import { Save } from "../workspace/save.tsx";
import { BoundsAndCoverage } from "./coverage.tsx";
import { Found } from "./found.tsx";
import { Histories } from "./histories.tsx";

/** The exploration of a model, with its counterexample if it found one. */
export function Exploration({ path, parameters }: ViewProps): ComponentChild {
  return (
    <EntryPage id={path}>
      {(listing) => {
        const has = (file: string): boolean => listing.files.some(({ path }) => path === file);
        // Until the result has been written, the page shows the progress.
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

interface DetailsProps extends Props {
  readonly exploration: KeptExploration;
}

function Details(props: DetailsProps): ComponentChild {
  const { listing, parameters, exploration } = props;
  const { entry } = listing;
  const paths = useMemo(() => allPathsIn(exploration), [exploration]);
  const shownPath = paths.find(({ path }) => path.property === parameters.get("property")) ?? paths[0];
  return (
    <>
      {shownPath === undefined || isSample(shownPath) ? (
        <EntryHead entry={entry}>
          <span>{describeEffort(exploration.result)}</span>
          <NightLink listing={listing} />
        </EntryHead>
      ) : (
        <PathHead listing={listing} exploration={exploration} shown={shownPath} paths={paths} />
      )}
      <Tabs
        parameters={parameters}
        aside={<Cause exploration={exploration} shown={shownPath} />}
        tabs={tabsOf(props, shownPath)}
      />
    </>
  );
}

/** Without a violation, a simulation keeps one random walk, and a search the variant's first departure. */
function isSample({ path }: DescribedPath): boolean {
  return path.kind === "walk";
}

/** The tabs that have something to show. The first one opens by default. */
function tabsOf(props: DetailsProps, shown: DescribedPath | undefined): readonly Tab[] {
  const { result, histories = [] } = props.exploration;
  const tabs: Tab[] = [];
  if (result.verdicts.length > 0) {
    const content = (): ComponentChild => <VerdictSection verdicts={result.verdicts} />;
    tabs.push({ name: "verdicts", title: "Verdicts", content });
  }
  if (shown !== undefined) {
    const content = (): ComponentChild => <Found key={shown.path.property} {...props} shown={shown} />;
    const pathTab = { name: "path", title: pathTitle(shown, result), content };
    // A counterexample or a witness comes before the verdicts. A mere example comes after them.
    if (isSample(shown) && result.mode === "simulation") tabs.push(pathTab);
    else tabs.unshift(pathTab);
  }
  if (histories.length > 0)
    tabs.push({ name: "histories", title: "Histories", content: () => <Histories histories={histories} /> });
  tabs.push({
    name: "coverage",
    title: "Bounds and coverage",
    content: () => <BoundsAndCoverage {...props} />,
  });
  tabs.push({
    name: "again",
    title: "Repeat and save",
    content: () => <RepeatAndSave {...props} shown={shown} />,
  });
  return tabs;
}

function pathTitle({ path: { kind } }: DescribedPath, { mode }: KeptExploration["result"]): string {
  if (kind === "walk") return mode === "simulation" ? "A random walk" : "Where the variant departs";
  return kind === "witness" ? "Path" : "Counterexample";
}

function RepeatAndSave({
  listing,
  exploration,
  shown,
}: DetailsProps & { readonly shown: DescribedPath | undefined }): ComponentChild {
  return (
    <>
      <section id="again">
        <h2>How to run it again</h2>
        <CommandLine command={exploration.command} />
      </section>
      {shown === undefined ? null : (
        <section>
          <h2>Save the path</h2>
          <Save shown={shown} name={`${exploration.result.model}-${shown.path.property}`} />
        </section>
      )}
      <Files listing={listing} />
    </>
  );
}

/** The first counterexample, and those of further properties. */
function allPathsIn(exploration: KeptExploration): readonly DescribedPath[] {
  const { others = [] } = exploration;
  return [pathIn(exploration), ...others].filter((path) => path !== undefined);
}

/** The counterexample of an exploration. Undefined if it has none. */
function pathIn({ result, spaceTime, words = [], details }: KeptExploration): DescribedPath | undefined {
  const { counterexample: path } = result;
  if (path === null || spaceTime === null || details === undefined) return undefined;
  return { path, spaceTime, words, details };
}

/** What happened, and what was expected instead. */
function PathHead({
  listing,
  exploration: { result },
  shown: { path, details },
  paths,
}: {
  readonly listing: Listing;
  readonly exploration: KeptExploration;
  readonly shown: DescribedPath;
  readonly paths: readonly DescribedPath[];
}): ComponentChild {
  const { release } = result.parameters;
  const meaning = result.verdicts.find(({ name }) => name === path.property)?.meaning;
  return (
    <Head
      badge={<EntryBadge entry={listing.entry} />}
      headline={details.finding?.sentence ?? describeKind(path)}
    >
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
            {paths.map(({ path: { property } }) => (
              <option key={property}>{property}</option>
            ))}
          </select>
        )}
      </span>
      <NightLink listing={listing} />
    </Head>
  );
}

/** The seeded defect, or the known defect without which the path is not possible. */
function Cause({
  exploration: { result, about },
  shown,
}: {
  readonly exploration: KeptExploration;
  readonly shown: DescribedPath | undefined;
}): ComponentChild {
  const [issue] = result.verdicts.find(({ name }) => name === shown?.path.property)?.issues ?? [];
  if (issue === undefined && about?.variant === undefined) return null;
  return (
    <p class="cause">
      <b>
        <Data text={issue?.issue ?? `Variant ${result.variant}`} />:
      </b>{" "}
      <Data text={issue?.summary ?? about?.variant ?? ""} />
    </p>
  );
}
