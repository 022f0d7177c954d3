import type { ServerDefect } from "../defect.ts";

export const readOnly: ServerDefect = {
  id: "read-only",
  summary: "A server in read-only mode shows writes that were never committed, and are undone later.",
  impact: "dirty reads",
  needs: "readonlymode.enabled with local sessions, and a leader that is cut off",
  method: "ReadOnlyZooKeeperServer.startup",
  fixedIn: [],
  proposal: "a read-only server shows what was committed before it lost its leader",
  explorations: [{ release: "3.9.5", breaks: "ReadIsKept", states: 5, bounds: { readOnlyMode: true } }],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: { violates: "acknowledged-writes" },
      quotes: /Read-only server started/,
      // A read-only server has only local sessions.
      run: {
        set: { localSessionsEnabled: true },
        jvm: ["-Dreadonlymode.enabled=true"],
        options: { readOnly: 1 },
      },
      steps: [
        "wait until quiet",
        {
          decisive: ["hold PROPOSAL from L to all", "write at L", "wait for PROPOSAL from L to A"],
          otherwise: ["write at L", "wait for answer 1"],
        },
        "reset L",
        "wait until L is down",
        "read at L",
        "wait for answer 2",
        "release all",
        "wait until A serves",
        "undo reset L",
        "wait until L follows",
        "end",
      ],
    },
  ],
};
