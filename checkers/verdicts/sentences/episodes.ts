import type { EpisodeFindingKind } from "../../../model/findings/index.ts";
import { namesRelease } from "../../../model/releases.ts";
import type { Sentences } from "./words.ts";

/** In the words of the model of peers: what the server did in a step, and what it should have done. */
type Deviated = {
  server: string;
  step: number;
  move: string;
  saw: string;
  allowed: string;
  /** What the repetitions on this release or build have shown. */
  baseline?: { release: string; fails: boolean } | undefined;
  passesOn?: string | undefined;
  isUnrepeated?: boolean | undefined;
  /** An error in the server's log. */
  logged?: string | undefined;
};

/** The details of findings in episodes among modelled peers. */
export type EpisodeDetails = { [kind in EpisodeFindingKind]: Deviated };

/** "stock 3.10.0", or the name of a commit or a build. */
export function describeBaseline(name: string): string {
  return namesRelease(name) ? `stock ${name}` : name;
}

function sentence(words: (details: Deviated) => string): (details: Deviated) => string {
  return (details) => {
    const { server, step, move, baseline, passesOn, isUnrepeated, logged } = details;
    const cause = logged === undefined ? "" : `; it had logged ${logged}`;
    const control =
      baseline === undefined
        ? ""
        : `; ${describeBaseline(baseline.release)} ${baseline.fails ? "does the same" : "does not"}`;
    const later =
      passesOn === undefined ? "" : `; ${describeBaseline(passesOn)} passes, but no record names the fix`;
    return `In step ${step}, '${move}', ${server} ${words(details)}${cause}${isUnrepeated === true ? "; that did not repeat" : control}${later}`;
  };
}

const sends = sentence(({ saw, allowed }) => `sent ${saw}, where the model allows ${allowed}`);
const holds = (lead: string) =>
  sentence(({ saw, allowed }) => `${lead} ${saw}, where the model allows ${allowed}`);

/** Their sentences. */
export const episodeSentences: Sentences<EpisodeDetails> = {
  "wrong-packet": sends,
  "wrong-field": sends,
  "wrong-sync": sends,
  "truncates-committed": sends,
  "wrong-response": sends,
  "wrong-vote": holds("answered with"),
  "vote-differs-from-files": sentence(({ saw, allowed }) => `sent ${saw}, but its files give ${allowed}`),
  "hangs-up": sentence(({ allowed }) => `hung up, where the model requires ${allowed}`),
  "no-answer": sentence(({ allowed }) => `never came to ${allowed}`),
  exits: sentence(({ saw }) => `ended or did not start: ${saw}`),
  "sent-before-written": holds("vouched for more than its files hold. They have"),
  "files-not-synced": holds("has not synced its files. A power cut would leave"),
  "files-lose-too-much": holds("kept too little in its files:"),
  "files-keep-too-much": holds("kept too much in its files:"),
  "files-inconsistent": holds("has in its files"),
  "differs-from-baseline": ({ server, step, move, saw, allowed, baseline }) =>
    `In step ${step}, '${move}', ${server} has ${saw}, where ${describeBaseline(baseline!.release)} has ${allowed}. The model allows both`,
};
