import type { ServerDefect } from "../defect.ts";

export const zookeeper2926: ServerDefect = {
  id: "ZOOKEEPER-2926",
  summary: "A leader's snapshot has a session whose creation is not committed, and may never be.",
  impact: "replicas diverge",
  needs: "a snapshot while a session is being created",
  seenOn: ["3.5.10"],
  deviations: ["wrong-sync", "files-inconsistent"],
  method: "SessionTrackerImpl.addSession",
  fixedIn: ["3.6.0"],
  patch: { rules: "2926", does: "a session enters snapshots when its creation is applied" },
};
