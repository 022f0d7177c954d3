// Any server answers a read once its leader has confirmed with a quorum that it still leads. The leader's INDEX
// follows its COMMITs on the connection, so the server has then delivered all that was committed.
import { disabled, each, product, setOf, table } from "zabcheck/model";
import type { FiniteSet, PerServer, Server } from "zabcheck/model";
import { beginRead, endRead, linearizable } from "zabcheck/model/zab";
import { receive, reply, send, type ZabVariant } from "zabcheck/model/zab";

type Message = { type: "READ" } | { type: "PING" } | { type: "PONG" } | { type: "INDEX" };

interface Rounds {
  /** For whom a leader seeks confirmation, and who has given it. */
  round: PerServer<{ asker: Server; pongs: FiniteSet<Server> } | null>;
}

export const readIndex = (pongsNeeded: (servers: number) => number): ZabVariant<Rounds, Message> => ({
  summary: "a server answers a read after its leader has confirmed a read index with a quorum",
  parameters: { transactions: 1, failures: 1 },
  operations: ["getData"],
  expects: [linearizable("ReadsLinearizable", "Every read sees every earlier write.", "getData")],
  adds: ({ servers, action }) => ({
    variables: { round: table(servers, () => null) },
    actions: [
      action("BeginRead", each(servers), (_, next, at) => {
        if (beginRead(next, at) === disabled) return disabled;
        reply(next, at, { type: "READ" });
      }),
      action("StartRound", product(servers, servers), (now, next, leader, asker) => {
        if (!receive(next.toLeader[leader], asker, "READ")) return disabled;
        next.round[leader] = { asker, pongs: setOf() };
        const synced = servers.members.filter((other) => now.progress[leader][other] === "ACK-LD");
        send(next, leader, synced, { type: "PING" });
      }),
      action("AnswerPing", each(servers), (_, next, follower) => {
        if (!receive(next.toFollower, follower, "PING")) return disabled;
        reply(next, follower, { type: "PONG" });
      }),
      action("CountPong", product(servers, servers), (now, next, leader, follower) => {
        if (!receive(next.toLeader[leader], follower, "PONG")) return disabled;
        const round = now.round[leader];
        if (round === null) return;
        const pongs = round.pongs.with(follower);
        const isConfirmed = pongs.size >= pongsNeeded(servers.members.length);
        next.round[leader] = isConfirmed ? null : { ...round, pongs };
        if (isConfirmed && now.progress[leader][round.asker] === "ACK-LD")
          send(next, leader, [round.asker], { type: "INDEX" });
      }),
      action("AnswerRead", each(servers), (_, next, at) => {
        if (!receive(next.toFollower, at, "INDEX")) return disabled;
        // After a lost connection, no read waits any more.
        endRead(next, at);
      }),
    ],
  }),
});

export default readIndex((servers) => Math.floor(servers / 2) + 1);
