/*
 * Will the others elect a leader when theirs has stopped? A quorum in each configuration is not enough. A server
 * adopts the best vote among the voters that it knows, and ignores votes for anyone else, so servers that know
 * different voters can disagree for ever. And a follower uses no address but its leader's until then.
 */
import { containsQuorum, inWords, votersIn } from "../../../model/index.ts";
import { namesOf } from "../names-of.ts";
import { hasOtherAddressFor } from "./addresses.ts";
import type { Census, Member } from "./witnesses.ts";

/** Undefined if no election follows the stop of the server with this key, or if it will succeed. */
export function doubtAboutElection(stopped: string, census: Census): string | undefined {
  const remaining = census.members.filter(({ key }) => key !== stopped);
  if (remaining.some(({ server }) => server.status!.role === "leader")) return undefined;

  const doubts = census.witnesses
    .filter(({ key }) => key !== stopped)
    .map((witness) => doubtAboutVotersOf(witness, remaining, census));
  return doubts.includes(undefined) ? undefined : doubts[0];
}

/** The remaining voters that one server knows must all know each other alike, and nobody else who runs. */
function doubtAboutVotersOf(
  member: Member,
  remaining: readonly Member[],
  { members, witnesses }: Census,
): string | undefined {
  const knownTo = ({ groups }: Member): readonly Member[] =>
    remaining.filter(({ key }) => votersIn(groups).includes(key));
  const voters = knownTo(member);
  const keys = voters.filter((voter) => witnesses.includes(voter)).map(({ key }) => key);
  const agrees = (voter: Member): boolean =>
    new Set(knownTo(voter)).symmetricDifference(new Set(voters)).size === 0 &&
    containsQuorum(voter.groups, keys);
  if (!voters.every(agrees))
    return `${namesOf(remaining.map(({ server }) => server))} know different voters, so they may fail to elect a leader. Restart the followers first, and the leader last.`;

  const all = members.map(({ server }) => server);
  for (const { server, key } of voters) {
    const misled = voters.filter((voter) => hasOtherAddressFor(voter.server, server, all));
    if (misled.length > 0)
      return `An election may fail, because the line server.${key} of ${inWords(misled.map((each) => each.server.name))} differs from that of other servers. Correct it.`;
  }
  return undefined;
}
