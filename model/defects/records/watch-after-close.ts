import type { ServerDefect } from "../defect.ts";
import { selfEvident } from "../triggers.ts";

/** From 3.6.0 on, addWatch ignores a closed connection. The sources of 3.4.14 and 3.5.10 lack that test. */
export const watchAfterClose: ServerDefect = {
  id: "watch-after-close",
  summary:
    "A read that is processed after its connection has closed still sets its watch, which uses memory until the znode changes.",
  impact: "none",
  needs: "a connection that ends during a read with a watch",
  seenOn: ["3.4.14"],
  method: "WatchManager.addWatch",
  fixedIn: ["3.6.0"],
  mechanisms: [selfEvident("watch-after-close")],
};
