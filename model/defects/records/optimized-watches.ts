import type { ServerDefect } from "../defect.ts";

/**
 * The manager of data watches tells the manager of child watches whom it has notified, by numbers. Each of
 * the two has given the connections its own numbers.
 */
export const optimizedWatches: ServerDefect = {
  id: "optimized-watches",
  summary:
    "With WatchManagerOptimized, a child watch can miss the deletion of its znode, or report it a second time.",
  impact: "missed watch events",
  needs: "WatchManagerOptimized, and the deletion of a znode with both kinds of watches",
  method: "WatchManagerOptimized.triggerWatch",
  since: ["3.6.0"],
  fixedIn: [],
  patch: {
    rules: "optimized-watches",
    does: "a server looks a watcher up by its number among the data watches",
  },
  mechanisms: [
    {
      trigger: "optimized-watch-manager",
      symptoms: ["wrong-child-watch"],
    },
  ],
  reproductions: [
    {
      shows: { causes: "violation" },
      affected: ["3.9.6"],
      application: "watching.sh",
      // The steps begin with its first response.
      steps: ["wait 5s", "end"],
      decisiveOptions: {
        set: { watchManagerName: "org.apache.zookeeper.server.watch.WatchManagerOptimized" },
      },
    },
  ],
};
