import type { ComponentChild } from "preact";
import type { Json } from "../../../model/json.ts";
import type { Manifest } from "../../store/manifest.ts";
import { upgradeManifest } from "../../store/version-1.ts";
import type { CheckedFile, Listing } from "../common/data.ts";
import { EntryHead, EntryPage, Files } from "../common/entry.tsx";
import { Show, useLoaded } from "../common/loading.tsx";
import { store } from "../common/store.ts";
import { VerdictSection } from "../common/verdicts.tsx";
import type { ViewProps } from "../common/view.ts";
import { LiveRun } from "../live/run.tsx";
import { Again, boundsOf } from "./facts/again.tsx";
import { Diagnosis } from "./facts/diagnosis.tsx";
import { Exercised } from "./facts/exercised.tsx";
import { Observations } from "./facts/observations.tsx";
import { OtherRuns } from "./facts/other-runs.tsx";
import { RunHistory } from "./run-history.tsx";

/** A run on an ensemble, or a history that was judged without one. */
export function Run({ path, parameters }: ViewProps): ComponentChild {
  return (
    <EntryPage id={path}>
      {(listing) => (
        <>
          <EntryHead entry={listing.entry} />
          <Details listing={listing} parameters={parameters} />
        </>
      )}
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
  const { id, state, title } = listing.entry;
  const facts = useLoaded(() => readFacts(id), [id], id);
  const hasHistory = listing.files.some(({ path }) => path === "history.jsonl");
  const isLive = state === "going on" && hasHistory;
  if (state === "unreadable") return <Files listing={listing} />;
  return (
    <Show loaded={facts} what="the verdicts">
      {(found) => (
        <>
          <p class="lead">{"notes" in found ? found.notes.join(" ") : leadOf(found)}</p>
          {isLive ? <LiveRun id={id} /> : null}
          {"tables" in found && found.tables !== undefined ? (
            <Diagnosis tables={found.tables} listing={listing} parameters={parameters} />
          ) : hasHistory ? (
            <RunHistory
              verdicts={found.verdicts}
              parameters={parameters}
              files={{ listing, manifest: "notes" in found || found.kind !== "run" ? undefined : found }}
            />
          ) : null}
          <VerdictSection verdicts={found.verdicts} />
          {"observations" in found && found.observations !== undefined ? (
            <Observations observations={found.observations} />
          ) : null}
          {"notes" in found ? null : <RunFacts id={id} title={title} manifest={found} />}
          <Files listing={listing} />
        </>
      )}
    </Show>
  );
}

function RunFacts({
  id,
  title,
  manifest,
}: {
  readonly id: string;
  readonly title: string;
  readonly manifest: Manifest;
}): ComponentChild {
  return (
    <>
      {manifest.kind === "run" && manifest.evidence !== undefined ? (
        <Exercised evidence={manifest.evidence} />
      ) : null}
      {manifest.kind === "reproduction" ? <OtherRuns id={id} runs={manifest.runs} /> : null}
      <Again manifest={manifest} title={title} />
    </>
  );
}

/** An entry judged from several runs has no operations of its own. */
function leadOf(manifest: Manifest): string {
  if (manifest.kind !== "run") return "The verdicts are about the runs below.";
  return manifest.outcome === null ? "" : boundsOf(manifest);
}

async function readFacts(id: string): Promise<Manifest | CheckedFile> {
  return upgradeManifest(await store.json<Json>(id, "manifest.json")) as unknown as Manifest | CheckedFile;
}
