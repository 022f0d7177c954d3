import type { ServerDefect } from "../defect.ts";

export const readOnly: ServerDefect = {
  id: "read-only",
  summary: "A server in read-only mode shows writes that were never committed, and are undone later.",
  loses: "writes that clients have read",
  needs: "readonlymode.enabled, and a leader that is cut off",
  method: "ReadOnlyZooKeeperServer.startup",
  fixedIn: [],
  proposal: "a read-only server shows what was committed before it lost its leader",
  explorations: [{ release: "3.9.5", breaks: "ReadIsKept", states: 5, bounds: { readOnlyMode: true } }],
};
