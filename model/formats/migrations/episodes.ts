/* Up to 1.2.0, an episode's moves and situations were stored as their sentences. */
import { type Json, type JsonObject, isRecord } from "../../json.ts";
import { type Edit, type Migration, type MigrationContext, inFields, inItems } from "./edit.ts";

/** By kind, the pattern of a whole sentence. Each named group becomes a field. */
type Patterns = { readonly [kind: string]: string };

const server = String.raw`s(?<server>\d)`;
const other = String.raw`s(?<other>\d)`;
const gate = "(?<gate>logging|syncing its log|applying)";

const moves: Patterns = {
  "election-timeout": "the election times out",
  "peers-exchange": "the peers exchange all packets",
  "names-leader": `${server} names its leader`,
  "asks-for-leader": `${server} asks for the leader`,
  "wins-election": `${server} wins an election of the peers`,
  "ends-election": `${server} ends its election first`,
  "stops-leading": `${server} stops leading`,
  "leader-timeout": `no learner answers ${server} in time`,
  "checks-quorum": `${server} checks its quorum`,
  "newleader-last": `the NEWLEADER of ${server} comes last`,
  "link-breaks": `the link of ${server} breaks`,
  "link-breaks-in-packet": `the link of ${server} breaks inside a packet`,
  "link-silent": `the link of ${server} is silent`,
  "session-expires": `a session of ${server} expires`,
  crashes: `${server} crashes`,
  "crashes-in-sync": `${server} crashes before it writes the epoch`,
  "loses-power": `${server} loses its power`,
  purges: `${server} purges old files`,
  "restarts-from-snapshot": `${server} restarts from a snapshot`,
  "restarts-from-log": `${server} restarts from its log`,
  votes: `${server} votes for ${other}`,
  "votes-later": `${server} votes for ${other} in a later round`,
  "votes-earlier": `${server} votes for ${other} in an earlier round`,
  follows: `${server} follows ${other}`,
  exchanges: `${server} and ${other} exchange all packets`,
  "gets-all": `${server} gets all from ${other}`,
  "gets-one": `${server} gets one packet from ${other}`,
  "makes-voter": `the client of ${server} makes ${other} a voter`,
  "makes-observer": `the client of ${server} makes ${other} an observer`,
  requests: `the client of ${server} requests (?<request>(?:create|close)Session|create|delete|sequential|ephemeral|setData|setACL|multi|sync)`,
  holds: `${server} stops ${gate}`,
  releases: `${server} continues ${gate}`,
  "disk-fault": String.raw`${server} gets a (?<fault>crash|power cut|disk error) at disk step (?<step>\d+)`,
};

const mode = "(?<mode>DIFF|TRUNC|SNAP)";

const facts: Patterns = {
  leads: "leads",
  follows: "follows",
  observes: "observes",
  looks: "looks for a leader",
  "seeks-leader": "seeks a leader to observe",
  "leads-nobody": "leads nobody",
  "leads-in-reconfig": "leads in a reconfig",
  "leads-learner": "leads (?<isVoter>a follower|an observer)",
  "leads-among": "leads among (?<voters>.)",
  "votes-among": "votes among (?<voters>three|five)",
  "votes-among-old": "votes among peers of 3.4",
  "earlier-vote": "a vote of an earlier round",
  "quorum-without-leader": "a quorum lacks its leader",
  "configuration-in-vote": "learns of a new configuration from a vote",
  answers: "answers (?<isVoter>a voter|an observer) with (?<state>.+)",
  "vote-after-quorum": "(?<isBetter>a|no) better vote comes after a quorum",
  vote: "(?:the same vote|a (?<isBetter>better|worse) (?<by>epoch|zxid|id)) (?:in a later round|makes (?<hasQuorum>a|no) quorum)",
  "decided-vote": "(?<state>[A-Z]+) (?<hasQuorum>ends the election|makes no quorum)",
  "election-timeout": "a timeout (?<hasQuorum>.+) a quorum",
  "refuses-learner": "refuses a learner that is ahead",
  waits: "waits for more (?<of>.+)",
  leaderinfo: "LEADERINFO has (?:an?|the) (?<epoch>.+) epoch",
  sync: mode,
  "planned-sync": `${mode} would follow`,
  leader: "the leader is (?<leader>.+)",
  logs: "the learner's log is (?<logs>.+)",
  open: "(?<open>nothing open|open proposals|a commit before NEWLEADER|traffic before UPTODATE)",
  "half-sync": "link breaks after (?:a )?(?<news>[a-z]+)(?: new)? on top of (?:a )?(?<base>.+)",
  end: "(?:ends|(?<ending>link breaks|timeout|crash|power cut|disk error))(?: (?<stage>.+))?",
  "truncates-snapshot": "(?<isEpochStart>.+) before the end of its snapshot",
  "learner-ahead": "a learner has more than is (?<of>.+)",
  "commits-ahead": `(?<isOwn>.+) ACK commits what a learner had before its ${mode}`,
  "earlier-ack": "(?<isCounted>.+) that learner's earlier ACK",
  "passes-on": `its ${mode} has what it got by (?<gotBy>.+)`,
  around: "(?<before>.+) before and (?<after>.+) after",
  "session-in-ping": "hears of a session in a PING",
  answered: "its client's (?<request>.+) is answered",
  forwarded: "a learner forwards a (?<request>[A-Za-z]+)(?<mustWait> that must wait|)",
  applies: "applies a write: (?<write>[A-Za-z]+)(?: of (?<exists>.+) znode)?",
  "session-ends": "a session (?<hasEphemerals>.+) ephemeral znodes ends by (?<by>.+)",
  "client-returns": "its client returns with (?<isOpen>.+) session",
  revalidates: "revalidates (?<isOpen>.+) session",
  ack: "an ACK makes (?<hasQuorum>a|no) quorum (?<hasOwn>.+) its own",
  tick: "a tick (?<hasQuorum>.+) a quorum",
  reconfig: "a reconfig makes (?<isItself>itself|a peer) (?<isVoter>.+)",
};

/** The words that stand for true and for false. */
const opposites = [
  ["a", "no"],
  ["with", "without"],
  ["better", "worse"],
  ["a voter", "an observer"],
  ["a follower", "an observer"],
  ["an open", "an expired"],
  ["an existing", "a missing"],
  ["its own", "a follower's"],
  ["itself", "a peer"],
  ["ends the election", "makes no quorum"],
  ["an epoch's start", "a transaction"],
  [" that must wait", ""],
] as const;

/** Other words are their own values. */
const values = new Map<string, Json>([
  ...opposites.flatMap(([yes, no]) => [[yes, true] as const, [no, false] as const]),
  ...Object.entries({
    three: 3,
    five: 5,
    logging: "append",
    "syncing its log": "sync",
    applying: "apply",
    "the same": "same",
    "at an epoch's start": "epoch start",
    "nothing open": "nothing",
    "open proposals": "proposals",
    "a commit before NEWLEADER": "commit",
    "traffic before UPTODATE": "traffic",
    "in the handshake": "LEADERINFO",
    "after LEADERINFO": "sync",
    "before the ACK of NEWLEADER": "ACK",
    "before UPTODATE": "UPTODATE",
    "with a record that is not logged": "unlogged",
    "with a record that is not applied": "unapplied",
    "with all applied": "applied",
  }),
]);

function parse(patterns: Patterns, sentence: string): JsonObject | undefined {
  for (const [kind, pattern] of Object.entries(patterns)) {
    const match = new RegExp(`^${pattern}$`).exec(sentence);
    if (match === null) continue;
    const fields = Object.entries<string | undefined>(match.groups ?? {}).flatMap(([name, word]) =>
      word === undefined ? [] : [[name, /^\d+$/.test(word) ? Number(word) : (values.get(word) ?? word)]],
    );
    return { kind, ...(Object.fromEntries(fields) as JsonObject) };
  }
  return undefined;
}

/** An unknown sentence keeps its place as a move that is never possible, so that a replay reports it. */
function episodeEdit({ note }: MigrationContext): Edit {
  const moveOf: Edit = (text) => {
    if (typeof text !== "string") return text;
    const move = parse(moves, text);
    if (move === undefined) note(`the step '${text}' is unknown, so no episode can take it`);
    return move ?? { kind: "unknown", text };
  };
  return inFields({ moves: inItems(moveOf) });
}

export const migrateEpisodesOfRun: Migration = (manifest, context) => {
  const episode = episodeEdit(context);
  const failures = inItems(inFields({ episode }));
  return inFields({ episodes: inFields({ episode, failures, differences: failures }) })(manifest);
};

/** The file was an object, whose keys were situations and the titles of incidents. */
export const migrateKeptEpisodes: Migration = (kept, context) => {
  if (!isRecord(kept)) return kept;
  return Object.entries(kept).map(([name, episode]) => {
    const situation = name.split("; ").map((part) => parse(facts, part));
    const purpose = situation.every((fact) => fact !== undefined) ? { situation } : { incident: name };
    return { ...purpose, episode: episodeEdit(context)(episode) };
  });
};
