import type { EpisodeFindingKind, FindingKind, LogFindingKind, Severity } from "../findings/index.ts";
import type { JsonObject } from "../json.ts";
import type { DefectMechanism } from "./triggers.ts";

/** Everything that zabcheck knows about one defect. Each has its own file in `records/`. */
export type Defect = ServerDefect | OtherDefect;

interface DefectRecord {
  /**
   * Its name in its issue tracker, such as "ZOOKEEPER-4925". A defect that had no issue when we found it keeps
   * our own name: "kept-ack".
   */
  readonly id: string;
  /** What goes wrong, in one sentence. */
  readonly summary: string;
  /** The ways to show it on unmodified software. `zabcheck reproduce ID` takes the first. */
  readonly reproductions?: readonly Reproduction[];
}

/**
 * A defect of ZooKeeper's servers. The facts come from the sources of the releases, and from stock servers
 * where possible.
 */
export interface ServerDefect extends DefectRecord {
  /** The worst that it is known to cause. */
  readonly impact: Impact;
  /** What triggers it, in a few words. */
  readonly needs: string;
  /**
   * Releases on whose unmodified servers it was seen. Only the track record makes it more than an
   * unconfirmed defect.
   */
  readonly seenOn?: readonly string[];
  /** For an unconfirmed defect: what was tried to show it on unmodified servers, and what happened. */
  readonly tried?: string;
  /** For a defect that no schedule can show: the test that shows it. */
  readonly experiment?: DefectExperiment;
  /** The Java method whose code differs. */
  readonly method: string;
  /** The first release of each line that has the defect; absent where every release before the fix has it. */
  readonly since?: readonly string[];
  /** The first release of each line that has the fix; empty while the issue is open. */
  readonly fixedIn: readonly string[];
  /** The branches of apache/zookeeper that have the fix, while no release has it. */
  readonly mergedInto?: readonly string[];
  /** The proposed fix that `--with` adds while the issue is open. */
  readonly proposal?: string;
  /** What happened when servers ran with that fix, in sentences. Absent if it is untried. */
  readonly proposalTried?: string;
  readonly patch?: DefectPatch;
  /** Its issue, if its id is our own name. Every command takes that as its name, too. */
  readonly upstream?: { readonly issue: string; readonly pullRequest: number };
  /** Other issues that describe it under another name than its id, and how we know, in sentences. */
  readonly reportedAs?: string;
  /** Issues and defects that are close to it, in sentences. */
  readonly related?: string;
  /**
   * Why it does no harm, as a clause. That must have been measured on a real server. Such a record explains what
   * runs see, and is not counted as a defect.
   */
  readonly harmless?: string;
  /** True for documented behaviour, which no release will change. */
  readonly isByDesign?: true;
  /** Its triggers and symptoms. Without them, it explains no finding but its `known-exception`. */
  readonly mechanisms?: readonly DefectMechanism[];
  /**
   * How it shows among modelled peers. An experiment decides which patch or release removes a deviation. These
   * only choose among the defects that it removes together.
   */
  readonly deviations?: readonly EpisodeFindingKind[];
  /** For the deviation `wrong-packet`, which has many causes: the type of that packet, if it is always the same. */
  readonly wrongPacket?: string;
  /** What a server logs when it hits this defect. */
  readonly logPatterns?: readonly LogSignature[];
  /** Explorations that find it. The model `zookeeper` has a switch for each defect that has one. */
  readonly explorations?: readonly DefectExploration[];
}

/** A test in harness/defects/exceptions, whose name begins with the defect's id. It runs unmodified jars. */
export interface DefectExperiment {
  /** The affected releases on which it runs, the newest first. */
  readonly on: readonly [string, ...string[]];
  /** How it provokes the defect, and what clients experience, in sentences. */
  readonly shows: string;
}

/** Byteman rules that remove a defect from a running server. `zabcheck reproduce` proves that. */
export interface DefectPatch {
  /** The name of their file in harness/defects/patches, without ".btm". */
  readonly rules: string;
  /** What a patched server does, as a clause. */
  readonly does: string;
}

/** What became of the patches of a run. Each is named by its defect's id, or by the user's file. */
export type LoadedPatches = {
  readonly loaded: readonly string[];
  /** These were left out, because a rule does not fit the build, or could hide one of its changes. */
  readonly unfit: readonly { readonly name: string; readonly reason: string }[];
};

/** A defect of a client library, or a weakness of another system. */
export interface OtherDefect extends DefectRecord {
  /** "Curator", "etcd". */
  readonly product: string;
}

/**
 * From the worst to the mildest. A zombie session is one that acts after it has ended. With a wrong outcome,
 * the leader accepts or refuses a write against the rules, and all servers agree with it.
 */
export const impacts = [
  "lost writes",
  "dirty reads",
  "replicas diverge",
  "reordered writes",
  "wrong outcome",
  "missed watch events",
  "zombie session",
  "cannot restart",
  "unavailable",
  "none",
] as const;

export type Impact = (typeof impacts)[number];

/**
 * A line of a server's log. Taken from the sources of 3.4.14 to 3.9.5, and from servers that had the defect.
 */
export interface LogSignature {
  readonly kind: LogFindingKind;
  /** Tested on messages, and on each exception in one line with the methods that it came from. */
  readonly pattern: RegExp;
  /** What the server did, in one sentence. */
  readonly summary: string;
  /** True if the line is the reason why a server refuses to start. */
  readonly preventsStart?: true;
  /**
   * For the kind `known-exception`: a run tolerates it as it does the errors with this cause
   * (checkers/servers/server-logs/lines/cause-table.ts), within the same bounds.
   */
  readonly toleratedAs?: "connections" | "shutdown" | "reconfiguration";
}

/**
 * An exploration of the model `zookeeper`. All other defects are patched in it, as the shallowest one hides
 * the rest.
 */
export interface DefectExploration {
  readonly release: string;
  /** The first release with the fix; absent while there is none. */
  readonly fixed?: string;
  /** The property that breaks. */
  readonly breaks: string;
  /** The number of states in the shortest counterexample. */
  readonly states: number;
  readonly bounds?: { readonly [parameter: string]: number | boolean };
  /**
   * Other defects that stay unfixed. Without them this one cannot happen, or something else shows it earlier.
   */
  readonly beside?: readonly string[];
  /** What takes more than a few seconds: exploring the patched release, or both releases. */
  readonly large?: "patched" | "both";
}

/** The same run with a defect and without it. */
export interface Reproduction {
  /** Needed for all but the first: with "loss", the command is `zabcheck reproduce 4394-loss`. */
  readonly name?: string;
  /**
   * What differs between the runs: ZooKeeper's release (by default), a workload's option, or a client
   * library.
   */
  readonly compares?: "option" | "curator" | "kazoo" | "etcd3";
  /** Releases or settings with the defect, and without it. By default, the first of each list runs. */
  readonly affected: readonly [string, ...string[]];
  readonly unaffected?: readonly string[];
  /** The defect's own symptom. A run counts only if it has all of these signs. */
  readonly shows: Sign | readonly Sign[];
  /** A line that a server logs on the way there. Reports quote it, and it decides nothing. */
  readonly quotes?: RegExp;
  /** The impact in these runs, if that is milder than the worst that the defect causes. */
  readonly impact?: Impact;
  /** Options of the run, as in a plan. */
  readonly run?: JsonObject;
  /** A script in `examples/applications` that takes the place of the workload. */
  readonly application?: string;
  /** More options, which the control run leaves out. */
  readonly decisiveOptions?: JsonObject;
  /** As in docs/schedules.md; or translated from the counterexample of the defect's first exploration. */
  readonly steps?: readonly (string | DecisiveSteps)[] | "from the model";
  /**
   * The step that a release with the fix does not take, because its servers do something else at that point.
   */
  readonly fixedStopsAt?: string;
}

/** Steps without which the defect does not happen. The control run leaves them out, and must show nothing. */
export interface DecisiveSteps {
  /**
   * The first one of a schedule names the control run. Those that only wait for its effect belong here, too.
   */
  readonly decisive: readonly [string, ...string[]];
  /** What the control run does instead. */
  readonly otherwise?: readonly string[];
}

/** Something that a checked run can have. */
export type Sign =
  /** The run blames a finding on the defect. That one, or one that follows, has at least this severity. */
  | { readonly causes: Severity }
  /** This check is violated. */
  | { readonly violates: string }
  | FindingSign
  /** These counts of one verdict add up to this much. */
  | { readonly counts: readonly string[]; readonly atLeast: number }
  /**
   * A server has logged a line that matches. Only for a defect that violates no check, because builds differ
   * in their wording.
   */
  | { readonly logs: RegExp };

/** A violation of one of these kinds, with each of the other fields that is given. */
export interface FindingSign {
  readonly finds: readonly FindingKind[];
  readonly path?: string;
  /** The counter of its zxid. */
  readonly counter?: number;
  /** If it names the servers at fault: at least this many. */
  readonly serversMin?: number;
}

/** A defect as a verdict names it. */
export interface KnownIssue {
  /** The defect's id, or a name in the user's own tracker. */
  readonly issue: string;
  /** What goes wrong, in one sentence. */
  readonly summary: string;
  /** The first release of each line that has the fix; empty while the issue is open. */
  readonly fixedIn: readonly string[];
  /** For a defect that a finding only resembles: why it does not count as the cause, as a clause. */
  readonly because?: string;
}
