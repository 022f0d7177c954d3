import type { ServerDefect } from "../defect.ts";

export const growingSnapshot: ServerDefect = {
  id: "growing-snapshot",
  summary:
    "A snapshot that a thread still writes while its server looks for a leader gets transactions that were never committed.",
  loses: "agreement",
  needs: "a leader is cut off while it takes a snapshot",
  method: "ZooKeeperServer.shutdown",
  // They came with the fix of ZOOKEEPER-2845, which adds the log to the database in memory.
  since: ["3.4.12", "3.5.4"],
  fixedIn: [],
  proposal: "a server waits for its snapshot before it adds the log to its database",
  explorations: [
    {
      release: "3.9.5",
      breaks: "SameHistory",
      states: 10,
      bounds: { snapshots: 1 },
      large: "repaired",
    },
  ],
};
