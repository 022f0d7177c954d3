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
      shows: { finds: ["uncommitted-zxid"] },
      quotes: /Read-only server started/,
      // A read-only server has only local sessions.
      run: {
        set: { localSessionsEnabled: true },
        jvm: ["-Dreadonlymode.enabled=true"],
        options: { readOnly: 1 },
      },
      steps: [
        "wait until quiet",
        // Only L logs a write, so it is never committed. In the control run, it is committed.
        {
          decisive: ["hold PROPOSAL from L to all", "write at L", "wait for PROPOSAL from L to A"],
          otherwise: ["write at L", "wait for answer 1"],
        },
        // L is cut off, and becomes read-only. A client reads the write there.
        "reset L",
        "wait until L is down",
        "read at L",
        "wait for answer 2",
        // A and B continue without the write. L follows their leader, and drops it, too.
        "release all",
        "wait until A serves",
        "undo reset L",
        "wait until L follows",
        "end",
      ],
    },
  ],
};
