export const serverTolerances = {
  "incomplete files": {
    checks: "logs-readable",
    reason:
      "A crash tears the log and the snapshot that are being written. A power cut or a disk fault can harm several. A run copies the files of running servers.",
    bound:
      "The server must not need the damaged part, except in one log for each `corrupt-log`. In a run: the newest log and snapshot, one more of each for each crash, and files begun before the end of a power cut or disk fault.",
    isExcuse: false,
    tests: [
      "checkers/servers/transaction-logs/tolerances.test.ts",
      "two torn logs after two crashes",
      "two torn logs after one crash",
    ],
  },
  "repeated records": {
    checks: "zxid-order",
    reason: "A server that joins twice can get its last proposal again.",
    bound: "Exact copies of the newest record.",
    isExcuse: false,
    tests: [
      "checkers/servers/transaction-logs/tolerances.test.ts",
      "copies of the newest record",
      "a copy of an older record behind them",
    ],
  },
  "replaced conflicts": {
    checks: "same-transaction",
    reason: "Servers that have lost their disks use zxids again.",
    bound: "Records before a snapshot that has replaced them. In a run, a fault must have lost writes.",
    isExcuse: false,
    tests: [
      "checkers/servers/transaction-logs/tolerances.test.ts",
      "a replaced conflict after a power cut",
      "a replaced conflict after a crash",
    ],
  },
  "gaps before a purge": {
    checks: "nothing-missing",
    reason: "A purge may have deleted the leader's snapshot that filled a gap.",
    bound: "Up to the oldest snapshot. Decoded logs need three snapshots, which a purge always leaves.",
    isExcuse: false,
    tests: [
      "checkers/servers/transaction-logs/tolerances.test.ts",
      "a gap up to the oldest snapshot",
      "a gap just after the oldest snapshot",
    ],
  },
  "deleted logs": {
    checks: "nothing-missing",
    reason: "A purge that is interrupted has deleted some old logs, and none of the old snapshots.",
    bound:
      "A gap between two files, before the snapshot that the server loads. Unless it precedes all logs, a snapshot must lie within the gap, or follow it by fewer transactions than the gap lacks. If three snapshots follow, one near the end of the previous file is enough. The counters must show the gap, so it cannot be only the end of an epoch.",
    isExcuse: false,
    tests: [
      "checkers/servers/transaction-logs/tolerances.test.ts",
      "a deleted log before the newest snapshot",
      "a deleted log that the next start needs",
    ],
  },
  "fuzzy snapshots": {
    checks: "digests",
    reason: "A server applies transactions while it writes or sends a snapshot.",
    bound:
      "The tree must be right one record after the last that the snapshot shows. It gets 1,000 more if it came from a leader, or has no digest. A log that ends before the snapshot does is not compared with it.",
    isExcuse: false,
    tests: [
      "checkers/servers/transaction-logs/tolerances.test.ts",
      "a SNAP that is right after 1,001 records",
      "a SNAP that is right after 1,002 records",
    ],
  },
  "failures that the baseline shares": {
    checks: "answers-peers",
    reason: "A single run on your build asks whether that is worse than its baseline.",
    bound:
      "The baseline must fail in the same step of the same episode. With `--fixed`, a known defect that you have not named must explain it. Nightly runs, replays and `--known-defects fail` do not tolerate it.",
    isExcuse: false,
    tests: [
      "harness/run/peers/experiments.test.ts",
      "a build that is no worse than its baseline",
      "a build that is worse than its baseline",
    ],
  },
  "snapshots ahead of their logs": {
    checks: "answers-peers",
    reason: "A server may apply a commit before it has logged it, and write a snapshot meanwhile.",
    bound:
      "The snapshot may have a session that a later transaction creates, or lack one that a later transaction ends. If a znode names a zxid after the end of the log, the tree is compared only when the log has come so far.",
    isExcuse: false,
    tests: [
      "clusters/peers/disk.test.ts",
      "a session that is created later",
      "a wrong znode beside that session",
    ],
  },
  "plain warnings": {
    checks: "server-logs",
    reason: "A correct server warns of each lost connection and each slow disk.",
    bound:
      "In a run: only listed warnings, with the limit of routine errors. In a quiet time, those of a replay must come within 5 s after the server begins to serve. Outside of runs: any warning, with the limit of routine errors.",
    isExcuse: false,
    tests: [
      "checkers/servers/server-logs/tolerances.slow.test.ts",
      "30 equal warnings in a minute",
      "31 equal warnings in a minute",
    ],
    inPieces: ["checkers/servers/server-logs/tolerances.slow.test.ts", "around the end of a minute"],
  },
  "routine errors": {
    checks: "server-logs",
    reason: "Connections break, elections fail, and a server that stops does not wait for its threads.",
    bound:
      "Listed exceptions, unless they show wrong data or wrap a bug. A race of a shutdown must be within 60 s of an end of its term. A run's workload is in a quiet time unless a fault was in force within 30 s. Then a server may log 30 equal errors in a minute, or 10,000 about clients and load. At other times of a run, these limits are 10,000 and 100,000. Outside of runs they are 1,000 and 100,000, while it serves.",
    isExcuse: false,
    tests: [
      "checkers/servers/server-logs/tolerances.slow.test.ts",
      "a race 60 s into a term",
      "a race 61 s from both ends of a term",
    ],
    inPieces: ["checkers/servers/server-logs/tolerances.slow.test.ts", "around the end of a minute"],
  },
  "exceptions of DEFECT": {
    checks: "server-logs",
    reason:
      "Faults and probes provoke some NullPointerExceptions of stock servers. Each harms at most its own connection, and is counted under the name of its record, which `zabcheck defects DEFECT` prints.",
    bound:
      "Only in a release that has the defect, and within the bounds of routine errors, or of errors after a reconfiguration. Outside of runs, only if the record is harmless.",
    isExcuse: false,
    tests: [
      "checkers/servers/server-logs/known-exceptions.test.ts",
      "a run counts it under its record's name",
      "a release with the fix",
    ],
  },
  "errors after faults": {
    checks: "server-logs",
    reason:
      "A fault makes writes fail, damages files, or changes the members. A damaged file stays, and is read again.",
    bound:
      "From 1 s before a fault on that server. Failed writes end 30 s after it, and the others have the limit of routine errors. A crash explains no wrong checksum or magic number.",
    isExcuse: false,
    tests: ["harness/run/analysis/server-logs.test.ts", "30 s after a full disk", "31 s after a full disk"],
    inPieces: "instant",
  },
  "accompanying errors": {
    checks: "server-logs",
    reason: "One error fills several entries, and other threads log between them.",
    bound:
      "One announcement within 1 s before each exception, one dump for each failed request, a failed truncation right after its disk error, and an exit within 60 lines after an error.",
    isExcuse: false,
    tests: [
      "checkers/servers/server-logs/tolerances.slow.test.ts",
      "an exception 1 s after its announcement",
      "an exception 2 s after its announcement",
    ],
    inPieces: "instant",
  },
  "warnings about fuzzy snapshots": {
    checks: "server-logs",
    reason: "A server compares digests with a tree that is ahead, or reads a snapshot that it is writing.",
    bound:
      "Up to a received snapshot's zxid, and 1,000 more within 5 s or during the SNAP. One zxid for a loaded snapshot.",
    isExcuse: false,
    tests: [
      "checkers/servers/server-logs/tolerances.slow.test.ts",
      "a mismatch 1,000 zxids after a SNAP",
      "a mismatch 1,001 zxids after a SNAP",
    ],
    inPieces: "instant",
  },
  "warnings about repeated zxids": {
    checks: "server-logs",
    reason: "A leader sends again what a server failed to log. One of 3.4 can send a transaction twice.",
    bound:
      "The first term in which it serves after a disk fault, and later replays if it warned then. On 3.4, one for each exact copy on the disk.",
    isExcuse: false,
    tests: [
      "checkers/servers/server-logs/tolerances.slow.test.ts",
      "in the first term after a disk error",
      "in the second term after a disk error",
    ],
  },
  "lines that the user ignores": {
    checks: "server-logs",
    reason: "A pattern of `--log-patterns` has the verdict `holds`.",
    bound: "The matching line or exception, and not the rest of its entry.",
    isExcuse: false,
    tests: [
      "checkers/servers/server-logs/tolerances.slow.test.ts",
      "an ignored line",
      "an exception below an ignored line",
    ],
  },
  "past refusals to start": {
    checks: "server-logs",
    reason: "An operator may have repaired the server.",
    bound: "Only outside of runs. If the refusal was its last start, `serves` reports it.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "a refusal before a good start",
      "a refusal at the last start",
    ],
  },
  "quick restarts": {
    checks: "serves",
    reason: "Operators and faults restart servers.",
    bound:
      "4 starts that are at most 10 minutes apart, or 20 if all servers restart without an error. Each fault of a run allows one more. Otherwise more only if failed starts end in service.",
    isExcuse: false,
    tests: ["checkers/servers/diagnosis/tolerances.test.ts", "20 rolling starts", "21 rolling starts"],
    inPieces: ["checkers/servers/diagnosis/tolerances.test.ts", "21 rolling starts"],
  },
  "silent followers": {
    checks: "serves",
    reason: "3.4 does not log the end of a synchronization.",
    bound: "Until its next failure or election, and only if nothing shows a later release.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "silence after a DIFF",
      "silence of a server that logs its phases",
    ],
  },
  "silent starts": {
    checks: "serves",
    reason: "A standalone server of 3.4 does not log the end of its start.",
    bound: "It has bound its port, and has not begun to read a snapshot since.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "3.4 has bound its port",
      "3.4 still reads its snapshot",
    ],
  },
  "refused clients": {
    checks: "serves",
    reason: "A healthy server also refuses scanners, and clients with wrong settings.",
    bound:
      "Two since its latest new session, start or election, and two more that it tells that it does not run. Those do not count in its first 5 s of service, or with a response to `srvr`. Between new sessions, refusals may go on for 10 s, or must have paused for a minute.",
    isExcuse: false,
    tests: ["checkers/servers/diagnosis/tolerances.test.ts", "two refused clients", "three refused clients"],
    inPieces: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "refused clients between the sessions of another server",
    ],
  },
  "second leaders": {
    checks: "one-ensemble",
    reason:
      "A deposed leader needs up to syncLimit to notice. A saved status has no time to compare with a log.",
    bound: "60 s between two logs, summed over one server's last term, and never between two statuses.",
    isExcuse: false,
    tests: ["checkers/servers/diagnosis/tolerances.test.ts", "two leaders for 60 s", "two leaders for 61 s"],
    inPieces: ["checkers/servers/diagnosis/tolerances.test.ts", "two leaders for twice 40 s"],
  },
  "older configurations": {
    checks: "one-ensemble",
    reason: "A server can miss a reconfiguration.",
    bound: "Versions below the newest.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "other voters in an older version",
      "other voters in the same version",
    ],
  },
  "disks ahead of a quorum": {
    checks: "one-history",
    reason: "Disks are copied one after the other, and a log can end with proposals.",
    bound:
      "Writes that span 1 hour of one epoch. If the others have continued without them: 10 minutes, and no sign of a commit.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "a quorum lacks an hour of writes",
      "a quorum lacks more than an hour",
    ],
    inPieces: ["checkers/servers/diagnosis/tolerances.test.ts", "a quorum lacks more than an hour"],
  },
  "clients ahead of a leader": {
    checks: "nothing-forgotten",
    reason:
      "A follower can apply a commit before its leader, and a deposed leader meets clients of its successor.",
    bound: "10 s within one epoch.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "a client is ahead for 10 s",
      "a client is ahead for 11 s",
    ],
    inPieces: ["checkers/servers/diagnosis/tolerances.test.ts", "a client is ahead now and then"],
  },
  "tails dropped in a run": {
    checks: "nothing-forgotten",
    reason: "Faults keep proposals open, and no text log says whether they were committed.",
    bound:
      "1,000 proposals for each server, the default of globalOutstandingLimit. Only in a run, and not for an empty leader that was elected after the follower had served.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "a tail from before any service",
      "more than 1,000 proposals for each server",
    ],
  },
  "replaced disks": {
    checks: "nothing-forgotten",
    reason: "An operator may empty a server, which then copies its leader.",
    bound: "It must follow before it leads.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "an emptied server follows",
      "an emptied server leads",
    ],
  },
  "quick outages": {
    checks: "serves",
    reason: "Each restart of a leader ends the term of all servers.",
    bound:
      "One for each start since the first of them, and two more. Only outages count that are at most ten minutes from the next, or from the end of the log.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "two outages without a start",
      "three outages without a start",
    ],
  },
  "observed errors": {
    checks: "server-logs",
    reason:
      "In production, clients, probes and scanners cause errors that no list can name. `diagnose` shows them.",
    bound:
      "Only outside of runs. The line matches no known error signature, is no java.lang.Error, is no programming error of the server such as a NullPointerException, and its server serves. At most 9 equal ones in a row, each within an hour of the next, unless they ended before its last start or its last hour.",
    isExcuse: false,
    tests: [
      "checkers/servers/diagnosis/tolerances.test.ts",
      "9 unlisted errors in a row",
      "10 unlisted errors in a row",
    ],
    inPieces: ["checkers/servers/diagnosis/tolerances.test.ts", "10 unlisted errors, one each hour"],
  },
} as const;
