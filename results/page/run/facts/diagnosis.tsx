import type { ComponentChild } from "preact";
import type { Observation } from "../../../../checkers/observations/observation.ts";
import type { Listing } from "../../common/data.ts";
import { useRunHistory } from "../history/use-run-history.ts";
import { Tree } from "../tree/tree.tsx";
import { Table } from "./observations.tsx";

/** The tables of `zabcheck diagnose`, and the znodes at any zxid. */
export function Diagnosis({
  tables,
  listing,
  parameters,
}: {
  readonly tables: readonly Observation[];
  readonly listing: Listing;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const opened = useRunHistory(listing);
  const hasLogs = listing.files.some(({ path }) => path.startsWith("servers/"));
  return (
    <>
      <section id="diagnosis">
        {tables.map((table) => (
          <Table key={table.name} table={table} isOpen />
        ))}
      </section>
      {hasLogs && opened.state === "open" ? (
        <Tree history={opened.history} files={{ listing, manifest: undefined }} parameters={parameters} />
      ) : null}
    </>
  );
}
