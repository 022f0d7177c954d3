import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const foreignWatches: ServerDefect = {
  id: "foreign-watches",
  summary: "checkWatches tells a client that it has a watch if any client of that server watches the path.",
  impact: "none",
  needs: "two clients of one server",
  seenOn: ["3.8.7"],
  method: "WatchManager.containsWatcher",
  since: ["3.6.0"],
  fixedIn: ["3.9.0"],
  mechanisms: [selfEvident("foreign-watch")],
};
