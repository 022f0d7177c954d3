import type { ComponentChild } from "preact";
import type { KeptExploration } from "../../exploration/kept-exploration.ts";
import { CommandLine } from "../common/command.tsx";
import type { Listing } from "../common/data.ts";
import { EntryPage, Files } from "../common/entry.tsx";
import { Show, useLoaded } from "../common/loading.tsx";
import { setParameters } from "../common/route.ts";
import { store } from "../common/store.ts";
import { VerdictSection } from "../common/verdicts.tsx";
import type { ViewProps } from "../common/view.ts";
import { Compare } from "./compare.tsx";
import { Coverage, Explored } from "./coverage.tsx";
import { Found } from "./found.tsx";
import { Histories } from "./histories.tsx";
import type { ShownPath } from "./path.ts";
import { LiveExploration } from "../live/exploration.tsx";

/** The exploration of a model, with its counterexample if it found one. */
export function Exploration({ path, parameters }: ViewProps): ComponentChild {
  return (
    <EntryPage id={path}>
      {(listing) =>
        listing.files.some(({ path }) => path === "exploration.json") ? (
          <Details listing={listing} parameters={parameters} />
        ) : (
          <>
            {listing.files.some(({ path }) => path === "progress.jsonl") ? (
              <LiveExploration id={path} />
            ) : null}
            <Files listing={listing} />
          </>
        )
      }
    </EntryPage>
  );
}

function Details({
  listing,
  parameters,
}: {
  readonly listing: Listing;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const { id } = listing.entry;
  const kept = useLoaded(() => store.json<KeptExploration>(id, "exploration.json"), [id], id);
  return (
    <>
      {listing.entry.state === "unreadable" ? null : (
        <Show loaded={kept} what="the exploration">
          {(exploration) => (
            <>
              <Explored exploration={exploration} />
              <Paths id={id} exploration={exploration} parameters={parameters} />
              <Histories histories={exploration.histories ?? []} />
              <VerdictSection verdicts={exploration.result.verdicts} />
              <Coverage exploration={exploration} />
              <section id="again">
                <h2>How to run it again</h2>
                <CommandLine command={exploration.command} />
              </section>
            </>
          )}
        </Show>
      )}
      <Files listing={listing} />
    </>
  );
}

/** The counterexample of an exploration. Undefined if it has none. */
function pathIn({ result, spaceTime, words = [], details }: KeptExploration): ShownPath | undefined {
  const { counterexample: path } = result;
  if (path === null || spaceTime === null) return undefined;
  return { path, spaceTime, words, ...(details === undefined ? {} : { details }) };
}

/** The counterexamples: one of them to step through, or two side by side. */
function Paths({
  id,
  exploration,
  parameters,
}: {
  readonly id: string;
  readonly exploration: KeptExploration;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const main = pathIn(exploration);
  const wanted = parameters.get("with") ?? "";
  const paths: readonly ShownPath[] = [...(main === undefined ? [] : [main]), ...(exploration.others ?? [])];
  const chosen = paths.find(({ path }) => path.property === parameters.get("property")) ?? paths[0];
  const beside = useLoaded(async (): Promise<ShownPath | undefined> => {
    const own = paths.find(({ path }) => `.${path.property}` === wanted);
    if (wanted === "" || own !== undefined) return own;
    return pathIn(await store.json<KeptExploration>(wanted, "exploration.json"));
  }, [id, wanted]);
  if (chosen === undefined) return null;
  const { property } = chosen.path;
  return (
    <section id="path">
      <h2>What happened</h2>
      {paths.length < 2 ? null : (
        <p class="compare-choice">
          {paths.map(({ path }) => (
            <button
              key={path.property}
              type="button"
              aria-pressed={path === chosen.path}
              onClick={() => setParameters({ property: path.property, step: undefined })}
            >
              {path.property}
            </button>
          ))}
        </p>
      )}
      {wanted === "" ? (
        <Found exploration={exploration} shown={chosen} parameters={parameters} />
      ) : (
        <Show loaded={beside} what="the other counterexample">
          {(right) =>
            right === undefined ? (
              <p>The other exploration has no counterexample.</p>
            ) : (
              <Compare
                left={chosen}
                right={right}
                names={[
                  `${exploration.result.model}: ${property}`,
                  `${wanted.replace(/^\./, "")}: ${right.path.property}`,
                ]}
                parameters={parameters}
              />
            )
          }
        </Show>
      )}
      <CompareChoice id={id} own={paths.filter((each) => each !== chosen)} wanted={wanted} />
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
  if (own.length + others.length === 0) return null;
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
