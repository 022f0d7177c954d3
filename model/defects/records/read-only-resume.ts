import type { ServerDefect } from "../defect.ts";

export const readOnlyResume: ServerDefect = {
  id: "read-only-resume",
  summary:
    "A read-only server resumes a session whose end only it has logged, because it refuses only the sessions that it knows as global.",
  impact: "zombie session",
  needs: "read-only mode, and a leader that expires a session while it is cut off",
  seenOn: ["3.10.0"],
  tried:
    "`run leader-election --vary --faults partition` can meet it. `read-only-mode` does not judge such a connection.",
  method: "ReadOnlyZooKeeperServer.validateSession",
  since: ["3.7.0"],
  fixedIn: [],
  proposal: "a read-only server resumes only its own local sessions",
};
