import type { ServerName } from "../server-names.ts";
import type { Zxid } from "../zxid.ts";
import { type HistoryFindingKind, type Nature, historyKinds } from "./history-kinds.ts";
import { nodeKinds, recipeKinds } from "./recipe-kinds.ts";
import {
  type ServerFindingKind,
  ensembleKinds,
  episodeKinds,
  logKinds,
  messageKinds,
  serverKinds,
} from "./server-kinds.ts";

/** The rule that a finding breaks. A check that names no rules, such as a user's own, reports "other". */
export type FindingKind = HistoryFindingKind | ServerFindingKind | "other";

/** Every kind, with what can cause it. */
export const findingKinds: { readonly [kind in FindingKind]: Nature } = {
  ...historyKinds,
  ...serverKinds,
  other: "conduct",
};

/** Where findings come from. The deepest source comes first: it is the closest to the server's code. */
export const evidenceSources = ["disks", "messages", "logs", "responses", "recipes"] as const;

export type EvidenceSource = (typeof evidenceSources)[number];

/** The evidence that findings of this kind rest on. */
export function sourceOf(kind: FindingKind): EvidenceSource {
  if (kind in episodeKinds) return kind.startsWith("files-") ? "disks" : "messages";
  if (kind in messageKinds) return "messages";
  if (kind === "cannot-start") return "disks";
  if (kind in logKinds || kind in ensembleKinds) return "logs";
  if (kind in serverKinds) return "disks";
  return kind in recipeKinds || kind in nodeKinds || kind === "other" ? "recipes" : "responses";
}

/** From the worst to the mildest. */
export const severities = [
  /** A guarantee is broken. */
  "violation",
  /** No guarantee is broken, but a correct server does not do this. */
  "anomaly",
  /** The evidence does not show whether a guarantee is broken. */
  "undecided",
  /** Legal, and worth knowing. */
  "warning",
] as const;

export type Severity = (typeof severities)[number];

/**
 * The servers at fault: each of `all`, or at least one of `oneOf`. An empty `oneOf` means that the check
 * cannot tell.
 */
export type Blame = { readonly all: readonly ServerName[] } | { readonly oneOf: readonly ServerName[] };

/** One thing that a check has found. `describeFinding` makes a sentence from its `kind` and `details`. */
export interface Finding {
  readonly kind: FindingKind;
  readonly severity: Severity;
  readonly blame: Blame;
  /** Other servers whose disks prove it: those that have a missing transaction, or lack a surplus one. */
  readonly witnesses?: readonly ServerName[];
  /** If it blames no server: the one that led then, and so decided the results of writes. */
  readonly leader?: ServerName;
  /** When it showed, in the history's time. A check of disks leaves it out, and `attribute` adds it. */
  readonly timeNs?: number;
  /** The transaction that it is about, or the zxid of the wrong response. */
  readonly zxid?: Zxid;
  /** If it is about several transactions in a row: the last one. */
  readonly lastZxid?: Zxid;
  /** The file on a server's disk that shows it, and the byte. */
  readonly file?: string;
  readonly offset?: number;
  /** The znode that it is about. */
  readonly path?: string;
  /** The session that saw it. */
  readonly session?: string;
  /** The events that prove it, by their index in the history, in order. */
  readonly events: readonly number[];
  /** The known defects that explain it, by their ids. There are several if they share trigger and symptom. */
  readonly causes?: readonly string[];
  /** True if it follows a harmful known defect. It may be a consequence or a new bug, and has no cause. */
  readonly isUnchecked?: true;
  /** For a violation without a known cause: the title of its incident. */
  readonly incident?: string;
  /** In a stored verdict: how many later findings like it were left out. */
  readonly omitted?: number;
  /**
   * The values that the rule has compared; `checkers/verdicts/sentences` has their types. A finding of the
   * kind "other" has none.
   */
  readonly details?: FindingDetails;
}

/** A JSON object. Fields that are undefined are left out when it is stored. */
export type FindingDetails = { readonly [name: string]: Detail | undefined };
type Detail = null | boolean | number | string | readonly Detail[] | FindingDetails;

/** A finding in a manifest or in `--json`. Long lists and texts in its details are cut. */
export interface StoredFinding extends Finding {
  /** One sentence for people. */
  readonly summary: string;
}

/** The servers that are, or may be, at fault. */
export function blamedServers(blame: Blame): readonly ServerName[] {
  return "all" in blame ? blame.all : blame.oneOf;
}
