// For the servers' election: a leader resigns once, and tells the others. Who hears it knows a former leader.
//   zabcheck explore fast-leader-election --variant ./resignation.ts
import { disabled, each, pairs, receiveMessage, sendMessage, table, vacuous } from "zabcheck/model";
import type { Adding, Fle, PerServer, Server } from "zabcheck/model";

type Message = { mtype: "RESIGN"; round: number };

interface Resignation {
  /** The round in which a server has resigned. */
  resigned: PerServer<number | null>;
  heard: PerServer<{ of: Server; round: number } | null>;
}

export default {
  summary: "a leader tells the others that it resigns",
  parameters: { servers: 2 },
  adds: ({ servers, action, invariant }) => ({
    variables: { resigned: table(servers, () => null), heard: table(servers, () => null) },
    actions: [
      action("Resign", each(servers), (now, next, leader) => {
        if (now.state[leader] !== "LEADING" || now.resigned[leader] !== null) return disabled;
        const round = now.logicalClock[leader];
        next.resigned[leader] = round;
        for (const other of servers.members)
          if (other !== leader) sendMessage(next, leader, other, { mtype: "RESIGN", round });
      }),
      action("Hear", pairs(servers), (_, next, server, leader) => {
        const message = receiveMessage(next, leader, server, "RESIGN");
        if (message === undefined) return disabled;
        next.heard[server] = { of: leader, round: message.round };
      }),
    ],
    invariants: [
      invariant("NoRumours", each(servers), ({ heard, resigned }, server) => {
        const news = heard[server];
        return news === null ? vacuous : resigned[news.of] === news.round;
      }),
    ],
  }),
} satisfies Adding<Fle<Message>, Resignation>;
