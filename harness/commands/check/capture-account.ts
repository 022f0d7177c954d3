import { type Verdict, declared, conclude, undecided } from "../../../checkers/index.ts";
import type { TrafficAccount } from "../../../clusters/index.ts";
import { formatZxid, formatCount } from "../../../model/index.ts";
import { plural } from "../../../model/plural.ts";

/** A few lost packets are usual, and the start and the end of a capture cut some exchanges. */
const unreadShareMax = 0.1;
const unreadBytesTolerated = 500;

/** Says what became of each byte. `unfinished` are the files that were not read to their end. */
export function checkDecoded(
  { total, otherPackets, unreadBytes }: TrafficAccount,
  unfinished: readonly string[],
): Verdict {
  const { bytes, undecodedConnections, undecodedExamples } = total;
  const sum = [...bytes.values()].reduce((before, count) => before + count, 0);
  const problems = unfinished.map((file) => `${file} was not read to its end`);
  if (undecodedConnections > 0)
    problems.push(
      `${plural(undecodedConnections, "connection")} could not be decoded, such as ${undecodedExamples.join(", ")}`,
    );
  const unreadShare = unreadBytes / (unreadBytes + (bytes.get("decoded") ?? 0));
  if (unreadBytes > unreadBytesTolerated && unreadShare > unreadShareMax)
    problems.push(`${Math.floor(100 * unreadShare)} % of the traffic was not read`);
  const others = otherPackets.size === 0 ? "" : `; bytes of other packets: ${listFates(otherPackets)}`;
  const detail = `${plural(sum, "byte")} at the servers' ports: ${listFates(bytes) || "none"}${others}`;
  return conclude({
    ...declared("decoded"),
    // The bytes say more than the cover condition does.
    cover: undefined,
    failure: problems.length === 0 ? undefined : undecided([...problems, detail].join("; ")),
    detail,
    covered: sum,
    findings: [],
    counts: {
      bytes: sum,
      ...Object.fromEntries([...bytes, ...otherPackets]),
      "undecoded connections": undecodedConnections,
    },
  });
}

function listFates(bytes: ReadonlyMap<string, number>): string {
  const largestFirst = [...bytes].sort(([, a], [, b]) => b - a);
  return largestFirst.map(([fate, count]) => `${formatCount(count)} ${fate}`).join(", ");
}

/** A verdict on the handshakes without a reply, if there are any. */
export function checkHandshakes({ unansweredHandshakes, clientsAhead }: TrafficAccount): readonly Verdict[] {
  if (unansweredHandshakes === 0) return [];
  const [first] = clientsAhead;
  const cause =
    first === undefined
      ? "that is usual while a server has no leader"
      : `${first.server} refused session ${first.session}, which had seen ${formatZxid(first.lastZxidSeen)}, and reached only ` +
        `${formatZxid(first.serverZxid)}: it has lost data, unless it lags or the client comes from another ensemble`;
  const detail = `${plural(unansweredHandshakes, "handshake")} got no reply; ${cause}`;
  return [
    conclude({
      ...declared("handshakes"),
      failure: first && undecided(detail),
      detail,
      covered: unansweredHandshakes,
      findings: [],
      counts: { unanswered: unansweredHandshakes, ahead: clientsAhead.length },
      evidence: clientsAhead.slice(0, 20).map((each) => ({ ...each })),
    }),
  ];
}
