import type { ComponentChild } from "preact";
import { useEffect } from "preact/hooks";
import type { Outcome } from "../../../checkers/verdicts/verdict.ts";
import { endedEarly } from "../../text/run-words.ts";
import { CommandLine } from "./command.tsx";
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
  killed: "killed",
  interrupted: endedEarly,
  failed: "failed",
  unreadable: "cannot be read",
};

/** The outcome of an entry, or how far it got if there is none: "holds", "holds, ended early", "killed". */
export function outcomeWords({ outcome, state }: Entry): string {
  if (outcome === null || state === "going on") return stateWords[state];
  return state === "ended" ? outcome : `${outcome}, ${stateWords[state]}`;
}

/** Those words with a mark and a colour. A pass is green only if the entry has reached its end. */
export function EntryBadge({ entry }: { readonly entry: Entry }): ComponentChild {
  const { outcome, state } = entry;
  if (outcome === null || state === "going on")
    return <span class={`badge plain ${state.replace(" ", "-")}`}>{outcomeWords(entry)}</span>;
  return (
    <span class={`badge ${outcome === "holds" && state !== "ended" ? "plain" : outcome}`}>
      <span aria-hidden="true">{outcomeMarks[outcome]}</span> {outcomeWords(entry)}
    </span>
  );
}

/** A longer sentence does not fit into one line of large letters. */
const longSentence = 92;

/** Splits a long text after its first colon or full stop, where it has often made its point. */
function splitHeadline(headline: string): { readonly point: string; readonly details?: string } {
  // A backtick opens a value, which must not be split.
  const match = headline.length > longSentence ? /^([^`]{15,90}?[:.]) (.+)$/s.exec(headline) : null;
  return match === null ? { point: headline } : { point: match[1]!, details: match[2]! };
}

/** The head of a page, in two lines: what happened, and below it what that is about. */
export function Head({
  badge,
  headline,
  children,
}: {
  readonly badge?: ComponentChild;
  readonly headline: string;
  readonly children: ComponentChild;
}): ComponentChild {
  const { point, details } = splitHeadline(headline);
  return (
    <header class="top">
      {badge}
      <div>
        <h1 class={point.length > longSentence ? "says long" : "says"}>
          <Data text={point} max={300} isSentence />
          {details === undefined ? null : (
            <small>
              {" "}
              <Data text={details} max={300} isSentence />
            </small>
          )}
        </h1>
        <p class="subtitle">{children}</p>
      </div>
    </header>
  );
}

/**
 * The head of an entry: its verdict, what happened, what it is and when it began. `children` continue the
 * second line.
 */
export function EntryHead({
  entry,
  children,
}: {
  readonly entry: Entry;
  readonly children?: ComponentChild;
}): ComponentChild {
  return (
    <>
      <Head badge={<EntryBadge entry={entry} />} headline={entry.headline}>
        <b>
          <Data text={entry.title} />
        </b>
        {entry.setup === undefined || entry.setup === "" ? null : (
          <span>
            <Data text={entry.setup} max={160} />
          </span>
        )}
        {children}
        {entry.startedAt === "" ? null : <span>{moment(entry.startedAt)}</span>}
      </Head>
      {entry.next === undefined ? null : (
        <section id="next">
          <p class="note">{entry.next.purpose}:</p>
          <CommandLine command={entry.next.command} />
        </section>
      )}
    </>
  );
}

/**
 * Loads an entry and names the browser's tab after it. `children` gets the listing again when the entry
 * changes.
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
    return () => {
      document.title = "zabcheck";
    };
  }, [title]);
  return (
    <Show loaded={listing} what={id}>
      {children}
    </Show>
  );
}

/** "the model zab: violated", for the browser's tab. */
function titleOf(entry: Entry): string {
  return `${entry.title}: ${outcomeWords(entry)}`;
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

/** Continues the head of a job's run or exploration. */
export function NightLink({ listing: { nightId } }: { readonly listing: Listing }): ComponentChild {
  // A server shows nothing outside its folder.
  if (nightId === undefined || (store.kind !== "inlined" && /^(?:\.\.|$)/.test(nightId))) return null;
  return <a href={store.hrefOf({ kind: "nightly", id: nightId })}>its nightly run</a>;
}

/** Links to every file of an entry. */
export function Files({ listing: { entry, files } }: { readonly listing: Listing }): ComponentChild {
  return (
    <section id="files">
      <h2>Files</h2>
      <ul class="files">
        {files.map(({ path, bytes }) => (
          <li key={path}>
            <FileLink id={entry.id} path={path} /> <span class="note">{size(bytes)}</span>
          </li>
        ))}
      </ul>
    </section>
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
