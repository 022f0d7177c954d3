import type { JsonObject } from "../json.ts";

/** Everything that zabcheck knows about one defect. Each has its own file in `records/`. */
export type Defect = ServerDefect | OtherDefect;

interface DefectRecord {
  /** Its name in its issue tracker, such as "ZOOKEEPER-4925". A defect that no issue describes has our own name: "kept-ack". */
  readonly id: string;
  /** What goes wrong, in one sentence. */
  readonly summary: string;
  /** The ways to show it on unmodified software. `zabcheck reproduce ID` takes the first. */
  readonly reproductions?: readonly Reproduction[];
}

/** A defect of ZooKeeper's servers. The facts come from the sources of the releases, and from stock servers where possible. */
export interface ServerDefect extends DefectRecord {
  /** The worst that it is known to cause. */
  readonly loses: Loss;
  /** What triggers it, in a few words. */
  readonly needs: string;
  /** Releases on whose unmodified servers somebody saw it. Only the track record makes it more than a suspicion. */
  readonly seenOn?: readonly string[];
  /** For a suspicion: what was tried to show it on unmodified servers, and what happened. */
  readonly tried?: string;
  /** The Java method whose code differs. */
  readonly method: string;
  /** The first release of each line that has the defect; absent where every release before the fix has it. */
  readonly since?: readonly string[];
  /** The first release of each line that has the fix; empty while the issue is open. */
  readonly fixedIn: readonly string[];
  /** The proposed fix that `--with` adds while the issue is open. */
  readonly proposal?: string;
  /** True for documented behaviour, which no release will change. */
  readonly isByDesign?: true;
  /** What checkers report if a server has this defect. */
  readonly symptoms?: readonly Symptom[];
  /** It may explain a loss if one of these happened. */
  readonly suspectIf?: readonly Circumstance[];
  /** What a server logs when it hits this defect. */
  readonly logPatterns?: readonly LogSignature[];
  /** Explorations that find it. The model `zookeeper` has a switch for each defect that has one. */
  readonly explorations?: readonly DefectExploration[];
}

/** A defect of a client library, or a weakness of another system. */
export interface OtherDefect extends DefectRecord {
  /** "Curator", "etcd". */
  readonly product: string;
}

/** From the worst to the mildest. Without `agreement`, one server has other data than the rest. */
export const losses = [
  "acknowledged writes",
  "writes that clients have read",
  "agreement",
  "the order of a client's writes",
  "watch events",
  "a server",
  "time",
  "nothing that was promised",
] as const;

export type Loss = (typeof losses)[number];

/** What a checker can see a server do. Checkers know no defects; the records say which defects have which symptom. */
export type Symptom =
  // In the messages between the servers.
  | "changes its history"
  | "leaves transactions out of a synchronization"
  | "acknowledges a proposal before NEWLEADER"
  | "forgets its accepted epoch"
  | "forgets its accepted epoch in a power cut"
  | "keeps transactions through a synchronization"
  | "counts an observer in its quorum"
  // On its disk.
  | "has a hole in its log"
  | "lacks the end of an epoch"
  | "keeps an uncommitted transaction"
  | "has an epoch below its last zxid"
  | "has a log and no snapshot"
  | "is synchronized from logs across a snapshot"
  | "votes without what it logged in a synchronization"
  | "logs out of order"
  | "logs transactions twice"
  | "has a snapshot that differs from its log"
  // In its own log.
  | "keeps truncated transactions in its snapshot"
  | "serves before it has caught up"
  // In a history.
  | "answers sync with old data"
  | "sends NodeDeleted to the wrong child watches"
  | "leaves the Stat out of a multi"
  | "answers exists without the permission to read"
  | "removes half of a persistent watch"
  | "skips an answer after a late handshake"
  | "accepts a global session without a leader"
  | "does not upgrade a local session"
  | "confirms the watch of another client"
  | "applies a write of a session that has returned"
  | "keeps an ephemeral znode";

/** Something that happened in a run, according to the servers' logs. */
export type Circumstance =
  | "a server showed it"
  | "a server led after DIFF"
  | "a disk failed"
  | "a leader was deposed"
  | "a server died after DIFF"
  | "a server lost its leader after DIFF"
  | "a server lost its leader";

/** A line of a server's log. Taken from the sources of 3.4.14 to 3.9.5, and from servers that had the defect. */
export interface LogSignature {
  /** Tested on messages, and on each exception in one line with the methods that it came from. */
  readonly pattern: RegExp;
  /** What the server did, in one sentence. */
  readonly summary: string;
  /** True if the line is the reason why a server refuses to start. */
  readonly preventsStart?: true;
}

/** An exploration of the model `zookeeper`. All other defects are repaired in it, as the shallowest one hides the rest. */
export interface DefectExploration {
  readonly release: string;
  /** The first release with the fix; absent while there is none. */
  readonly fixed?: string;
  /** The property that breaks. */
  readonly breaks: string;
  /** The number of states in the shortest counterexample. */
  readonly states: number;
  readonly bounds?: { readonly [parameter: string]: number | boolean };
  /** Other defects that stay unfixed. Without them this one cannot happen, or something else shows it earlier. */
  readonly beside?: readonly string[];
  /** What takes more than a few seconds: exploring the repaired release, or both releases. */
  readonly large?: "repaired" | "both";
}

/** The same run with a defect and without it. */
export interface Reproduction {
  /** Needed for all but the first: with "loss", the command is `zabcheck reproduce 4394-loss`. */
  readonly name?: string;
  /** What differs between the runs: ZooKeeper's release (by default), a workload's option, or a client library. */
  readonly compares?: "option" | "curator" | "kazoo" | "etcd3";
  /** Releases or settings with the defect, and without it. By default, the first of each list runs. */
  readonly affected: readonly [string, ...string[]];
  readonly unaffected?: readonly string[];
  /** The defect's own symptom. A run counts only if it has all of these signs. */
  readonly shows: Sign | readonly Sign[];
  /** What these runs lose, if that is milder than the worst that the defect causes. */
  readonly loses?: Loss;
  /** Options of the run, as in a plan. */
  readonly run?: JsonObject;
  /** A script in `examples/applications` that takes the place of the workload. */
  readonly application?: string;
  /** More options, which the control run leaves out. */
  readonly decisiveOptions?: JsonObject;
  /** As in docs/schedules.md; or translated from the counterexample of the defect's first exploration. */
  readonly steps?: readonly (string | DecisiveSteps)[] | "from the model";
  /** The step that a release with the fix does not take, because its servers do something else at that point. */
  readonly fixedStopsAt?: string;
}

/** Steps without which the defect does not happen. The control run leaves them out, and must show nothing. */
export interface DecisiveSteps {
  /** The first one of a schedule names the control run. Those that only wait for its effect belong here, too. */
  readonly decisive: readonly [string, ...string[]];
  /** What the control run does instead. */
  readonly otherwise?: readonly string[];
}

/** Something that a judged run can have. */
export type Sign =
  /** A verdict with this outcome, or a violated one, names the defect. */
  | { readonly namedBy: "violated" | "known-defect" | "holds" }
  /** This check is violated, and its detail matches. */
  | { readonly violates: string; readonly saying?: RegExp }
  /** These counts of one verdict add up to this much. */
  | { readonly counts: readonly string[]; readonly atLeast: number }
  /** A server has logged a line that matches. */
  | { readonly logs: RegExp };

/** A defect as a verdict names it. */
export interface KnownIssue {
  /** The defect's id, or a name in the user's own tracker. */
  readonly issue: string;
  /** What goes wrong, in one sentence. */
  readonly summary: string;
  /** The first release of each line that has the fix; empty while the issue is open. */
  readonly fixedIn: readonly string[];
  /** The evidence that suggests it, in one sentence; absent if the defect itself was seen. */
  readonly because?: string;
}

/** A known defect that a server showed, in its log or otherwise. */
export interface SeenDefect {
  readonly server: string;
  /** "ZOOKEEPER-4882", or a name in your own tracker. */
  readonly issue: string;
  /** What the server did, in one or two sentences. */
  readonly summary: string;
  /** How often; once by default. */
  readonly count?: number;
  /** When it first happened, according to the server's log. */
  readonly timeMs?: number | undefined;
  /** The server from which it got the wrong data, and when that one met the defect's trigger. */
  readonly source?: { readonly server: string; readonly timeMs: number | undefined };
}
