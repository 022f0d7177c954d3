import type { ServerDefect } from "../defect.ts";

/** Clients of A time out, write through another server, and return to A before their first writes arrive. */
const delayRequests = [
  "wait 700ms",
  { decisive: ["hold REQUEST from A to L"] },
  "wait 2s",
  "release all",
] as const;

export const sessionReturns: ServerDefect = {
  id: "session-returns",
  summary:
    "A write that a follower forwards late takes effect after a later write of its client, if the session has returned to that follower.",
  loses: "the order of a client's writes",
  needs: "a slow link from a follower, and a client that leaves it and returns",
  seenOn: ["3.8.6", "3.9.5"],
  method: "LearnerHandler.run",
  fixedIn: [],
  symptoms: ["applies a write of a session that has returned"],
  reproductions: [
    {
      shows: [{ violates: "request-order" }, { namedBy: "violated" }],
      affected: ["3.9.6"],
      run: { sessionTimeout: "2s", rate: 2000, options: { keys: "5", move: "10" } },
      steps: [...Array.from({ length: 8 }, () => delayRequests).flat(), "wait 1s", "end"],
    },
  ],
};
