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
  impact: "reordered writes",
  needs: "a slow link from a follower, and a client that leaves it and returns",
  seenOn: ["3.8.6", "3.9.5"],
  method: "LearnerHandler.run",
  fixedIn: [],
  proposal: "the owner of a session is one connection of its client, and not a server",
  mechanisms: [
    { trigger: "late-write-after-return", symptoms: ["late-write-after-return"], echoes: ["late-write"] },
    { trigger: "session-relayed", symptoms: ["late-write"] },
  ],
  explorations: [
    {
      release: "3.9.5",
      breaks: "WritesKeepOrder",
      states: 13,
      bounds: { connections: 3, crashes: 0, departures: 0 },
      large: "repaired",
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ violates: "request-order" }, { causes: "violation" }],
      application: "counting.sh",
      steps: [
        // This moves the clients of B to A.
        "wait 2s",
        "reset B",
        "wait 3s",
        "undo reset B",
        "wait until B serves",
        // Apache's client leaves A when it gets no response, and writes through B.
        { decisive: ["hold REQUEST from A to L"] },
        "wait for REQUEST from A to L",
        // It does so after 8 s. Any other message lets the next step forget the clients that have moved
        // before.
        "wait 7s",
        "wait for COMMIT from L to B or 500ms",
        "wait for REVALIDATE from B to L or 5s",
        "wait 2s",
        // It comes back when B fails. That takes it up to two seconds.
        "reset B",
        "wait 2500ms",
        // Without this delay the leader usually refuses the old writes before it has read the REVALIDATE far
        // behind them.
        "break at PrepRequestProcessor.pRequest on L",
        "release all",
        "wait for REVALIDATE from L to A or 3s",
        "wait 500ms",
        "continue",
        "undo reset B",
        "wait 2s",
        "end",
      ],
    },
    {
      // No thread is delayed, so the old write must win a race in the leader. On a busy machine it often
      // loses.
      name: "race",
      shows: [{ violates: "request-order" }, { causes: "violation" }],
      affected: ["3.9.6"],
      run: { sessionTimeout: "2s", rate: 2000, options: { keys: "5", move: "10" } },
      steps: [...Array.from({ length: 8 }, () => delayRequests).flat(), "wait 1s", "end"],
    },
  ],
};
