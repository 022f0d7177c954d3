import type { ComponentChild } from "preact";
import { useEffect } from "preact/hooks";
import type { Outcome } from "../../../checkers/verdict.ts";
import type { Entry, EntryState, Listing } from "./data.ts";
import { moment, size } from "./format.ts";
import { Show, useLoaded } from "./loading.tsx";
import { store } from "./store.ts";
import { Data } from "./text.tsx";

/** A mark for each outcome, so that the page does not rely on colour. */
export const outcomeMarks: { readonly [outcome in Outcome]: string } = {
  holds: "✓",
  violated: "✕",
  "known-defect": "!",
  unknown: "?",
};

/** A verdict's word, with a mark and a colour of its own. */
export function Badge({ outcome }: { readonly outcome: Outcome }): ComponentChild {
  return (
    <span class={`badge ${outcome}`}>
      <span aria-hidden="true">{outcomeMarks[outcome]}</span> {outcome}
    </span>
  );
}

const stateWords: { readonly [state in EntryState]: string } = {
  "going on": "running",
  ended: "no verdict",
  killed: "was killed",
  interrupted: "ended early",
  failed: "failed",
  unreadable: "cannot be read",
};

/** The outcome of an entry, or how far it got if there is none. */
export function EntryBadge({ entry }: { readonly entry: Entry }): ComponentChild {
  if (entry.outcome !== null && entry.state !== "going on") return <Badge outcome={entry.outcome} />;
  return <span class={`badge plain ${entry.state.replace(" ", "-")}`}>{stateWords[entry.state]}</span>;
}

/**
 * The frame of an entry's view: what it is, its verdict, and one sentence that says what happened. `children` gets the
 * listing again when the entry changes.
 */
export function EntryPage({
  id,
  children,
}: {
  readonly id: string;
  readonly children: (listing: Listing) => ComponentChild;
}): ComponentChild {
  const listing = useLoaded(() => store.listing(id), [id], id);
  const title = listing.state === "loaded" ? titleOf(listing.value.entry) : "zabcheck";
  useEffect(() => {
    document.title = title;
    return () => void (document.title = "zabcheck");
  }, [title]);
  return (
    <Show loaded={listing} what={id}>
      {(found) => (
        <>
          <header class="top">
            <div class="headline">
              <h1>
                <Data text={found.entry.title} />
              </h1>
              <EntryBadge entry={found.entry} />
            </div>
            <p class="subtitle">{moment(found.entry.startedAt)}</p>
            <p class="says">
              <Data text={found.entry.headline} max={400} isSentence />
            </p>
          </header>
          {children(found)}
        </>
      )}
    </Show>
  );
}

/** "the plan docker: violated", for the browser's tab. */
function titleOf({ title, outcome, state }: Entry): string {
  return `${title}: ${state === "going on" || outcome === null ? stateWords[state] : outcome}`;
}

/** A link to an entry's own view. */
export function EntryLink({
  entry,
  parameters = {},
  children,
}: {
  readonly entry: Entry;
  readonly parameters?: { readonly [name: string]: string };
  readonly children: ComponentChild;
}): ComponentChild {
  return <a href={store.hrefOf(entry, parameters)}>{children}</a>;
}

/** Links to every file of an entry. */
export function Files({ listing }: { readonly listing: Listing }): ComponentChild {
  return (
    <section id="files">
      <h2>Files</h2>
      <FileList listing={listing} />
    </section>
  );
}

/** The files without a frame. */
export function FileList({ listing: { entry, files } }: { readonly listing: Listing }): ComponentChild {
  return (
    <ul class="files">
      {files.map(({ path, bytes }) => (
        <li key={path}>
          <FileLink id={entry.id} path={path} /> <span class="note">{size(bytes)}</span>
        </li>
      ))}
    </ul>
  );
}

/** A link to a file. Its text is the path by default. */
export function FileLink({
  id,
  path,
  children = <Data text={path} />,
}: {
  readonly id: string;
  readonly path: string;
  readonly children?: ComponentChild;
}): ComponentChild {
  const url = useLoaded(() => store.link(id, path), [id, path]);
  return (
    <a {...(url.state === "loaded" ? { href: url.value } : {})} target="_blank" rel="noreferrer">
      {children}
    </a>
  );
}
