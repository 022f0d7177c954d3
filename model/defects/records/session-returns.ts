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
    { trigger: "late-write-after-return", symptoms: ["late-write-after-return"] },
    { trigger: "session-relayed", symptoms: ["late-write"] },
  ],
  explorations: [
    {
      release: "3.9.5",
      breaks: "WritesKeepOrder",
      states: 13,
      bounds: { connections: 3, crashes: 0, departures: 0 },
      large: "patched",
    },
  ],
  reproductions: [
    {
      affected: ["3.9.6"],
      shows: [{ violates: "client-order" }, { causes: "violation" }],
      application: "counting.sh",
      steps: [
        // B is cut off for a while, so its clients move to A.
        "wait 2s",
        "reset B",
        "wait 3s",
        "undo reset B",
        "wait until B serves",
        // The writes that A forwards are held. Apache's client gets no response, so after 8 s it leaves A,
        // and writes through B.
        { decisive: ["hold REQUEST from A to L"] },
        "wait for REQUEST from A to L",
        "wait 7s",
        // A REVALIDATE shows that a session moves to B, but earlier moves must not count. `wait for` counts
        // only messages since the previous `wait for`, so the one for a COMMIT serves to skip those moves.
        "wait for COMMIT from L to B or 500ms",
        "wait for REVALIDATE from B to L or 5s",
        "wait 2s",
        // B is cut off again, so the client returns to A. That takes it up to two seconds.
        "reset B",
        "wait 2500ms",
        // The old writes reach L, and far behind them the REVALIDATE that gives the session back to A. The
        // breakpoint delays the writes until L has read that message. Otherwise L usually refuses them.
        "break at PrepRequestProcessor.pRequest on L",
        "release all",
        "wait for REVALIDATE from L to A or 3s",
        "wait 500ms",
        // L now accepts the old writes, after the newer ones that went through B.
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
      shows: [{ violates: "client-order" }, { causes: "violation" }],
      affected: ["3.9.6"],
      run: { sessionTimeout: "2s", rate: 2000, options: { keys: "5", move: "10" } },
      steps: [...Array.from({ length: 8 }, () => delayRequests).flat(), "wait 1s", "end"],
    },
  ],
};
