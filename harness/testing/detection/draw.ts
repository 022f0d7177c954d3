import { Random } from "../../../model/random.ts";
import type { HistoryEdit, Site } from "./corruption.ts";
import { exchangesIn } from "./exchanges.ts";
import { fieldSites } from "./field-sites.ts";
import { outcomeSites } from "./outcome-sites.ts";
import type { StockRecording } from "./recordings.ts";
import { watchSites } from "./watch-sites.ts";

export interface Corruption extends HistoryEdit, Omit<Site, "corrupt"> {
  /** Its position in the draw. It depends on the seed and the recordings, but not on the size. */
  readonly number: number;
  readonly recording: StockRecording;
}

interface RecordedSite {
  readonly site: Site;
  readonly recording: StockRecording;
}

/**
 * The kinds take turns, and within a kind the types of messages do. So a rare response counts as much as a
 * common one. No site is drawn twice.
 */
export function drawCorruptions(
  recordings: readonly StockRecording[],
  seed: string,
  size: number,
): readonly Corruption[] {
  const random = new Random(seed);
  const shuffled = recordings
    .flatMap(sitesIn)
    .map(({ site, recording }) => ({ site, recording, rank: random.next() }))
    .sort((a, b) => a.rank - b.rank);
  const byKind = groupedBy(shuffled, "kind").map((sites) => inTurns(groupedBy(sites, "message")));
  return inTurns(byKind)
    .slice(0, size)
    .map(({ site, recording }, number) => ({ ...site, ...site.corrupt(random), number, recording }));
}

function sitesIn(recording: StockRecording): readonly RecordedSite[] {
  // A run probes each server with writes that are all alike. They would crowd out the other setData.
  const exchanges = exchangesIn(recording.events).filter(
    ({ request }) => !String(request["path"]).startsWith("/zabcheck-steady"),
  );
  const sites = [...fieldSites(exchanges), ...outcomeSites(exchanges), ...watchSites(recording.events)];
  return sites.map((site) => ({ site, recording }));
}

function groupedBy(
  sites: readonly RecordedSite[],
  key: "kind" | "message",
): readonly (readonly RecordedSite[])[] {
  return [...Map.groupBy(sites, ({ site }) => site[key]).values()];
}

/** The first item of each list, then the second of each, and so on. */
function inTurns<Item>(lists: readonly (readonly Item[])[]): readonly Item[] {
  const length = Math.max(...lists.map((list) => list.length));
  return Array.from({ length }, (_, turn) => lists.flatMap((list) => list.slice(turn, turn + 1))).flat();
}
