export const runChecks = {
  "run-coverage": {
    meaning: "The run exercised the requested workload and faults.",
    source: "zabcheck",
    evidence: "a run",
    cover: "an operation",
  },
  startup: {
    meaning: "A build starts and forms a quorum wherever its stock release does.",
    source: "zabcheck",
    evidence: "a run whose `--distribution` or `--image` did not start",
    cover: "a stock release that starts with the same settings",
  },
  "server-facts": {
    meaning: "The checks know the servers' roles and settings.",
    source: "zabcheck",
    evidence: "a history with the settings of its servers",
    cover: "a server's settings",
  },
  application: {
    meaning: "The application does not fail during the run.",
    source: "zabcheck",
    evidence: "a run with `--app`",
    cover: "an application that the run has started",
  },
  relay: {
    meaning: "The history has all the traffic that passed the relay.",
    source: "zabcheck",
    evidence: "a run with `--app` or `--listen`",
    cover: "a session through the relay",
  },
  coverage: {
    meaning: "The history shows enough to check something.",
    source: "zabcheck",
    evidence: "a capture",
    cover: "a response",
  },
  decoded: {
    meaning: "Every connection to a server's port was decoded.",
    source: "zabcheck",
    evidence: "a capture",
    cover: "traffic at a server's port",
  },
  "files-read": {
    meaning: "Every file that could matter was read.",
    source: "zabcheck",
    evidence: "the files of a diagnosis",
    cover: "a file that could not be read",
  },
  "same-history": {
    meaning: "The history on the ensemble equals the model's, up to ids and times.",
    source: "zabcheck",
    evidence: "a trace that an ensemble has replayed",
    cover: "an event or a response to compare",
  },
  "same-logs": {
    meaning: "Each server has the model's transactions in its log, and its epochs.",
    source: "zabcheck",
    evidence: "a trace that an ensemble has replayed",
    cover: "a log to compare",
  },
  "same-verdict": {
    meaning: "The checker finds the model's violation in the history.",
    source: "zabcheck",
    evidence: "a trace that an ensemble has replayed",
    cover: "a trace with a violation",
  },
} as const;
