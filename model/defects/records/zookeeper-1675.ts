import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper1675: ServerDefect = {
  id: "ZOOKEEPER-1675",
  summary:
    "Sync does not ask a quorum, so a leader that has been replaced without knowing it answers sync and read with old data.",
  impact: "none",
  needs: "a leader is cut off",
  seenOn: ["3.9.5"],
  harmless: "it is documented behaviour",
  method: "Leader.processSync",
  fixedIn: [],
  proposal: "a leader asks a quorum before it answers sync",
  isByDesign: true,
  mechanisms: [selfEvident("stale-sync")],
  explorations: [{ release: "3.9.5", breaks: "SyncIsCurrent", states: 11, bounds: { deposedLeaders: true } }],
  reproductions: [
    {
      shows: { causes: "warning" },
      affected: ["3.9.6", "3.9.5"],
      // Most clients of the old leader read, because the first write that it cannot commit stops its client.
      run: { options: { setData: "1", setDataVersion: "1", syncGetData: "100" } },
      steps: [
        // Some clients have their sessions at L by then. Without a quorum they could not open one.
        "wait 2s",
        "hold PROPOSAL from L to all",
        // L does not notice that the others are gone.
        { decisive: ["partition L"], otherwise: ["release all"] },
        "kill A",
        "kill B",
        "start A",
        "start B",
        "wait until A serves",
        "wait 10s",
        "end",
      ],
    },
  ],
};
