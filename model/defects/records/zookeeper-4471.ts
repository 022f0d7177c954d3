import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

export const zookeeper4471: ServerDefect = {
  id: "ZOOKEEPER-4471",
  summary: "The removal of a data watch or a child watch also removes that half of a persistent watch.",
  impact: "missed watch events",
  needs: "removeWatches on a path with a persistent watch",
  method: "DataTree.removeWatch",
  since: ["3.6.0"],
  fixedIn: ["3.9.0"],
  mechanisms: [selfEvident("half-removed-watch")],
};
