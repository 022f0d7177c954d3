/*
 * The reduction for a variant that adds steps or properties. Unlike reduction.ts, it hides nothing from them.
 * A step is *joined* to the one before it only where taking it early loses no behaviour, and only while the
 * additions read nothing that it may have changed. README.md has the argument.
 */
import {
  disabled,
  equal,
  isIdentity,
  type Joinable,
  type Server,
  type Taken,
  type Value,
} from "../specification/index.ts";
import { ownWrite } from "./client-history.ts";
import { readActions, type ClientSetting } from "./clients.ts";
import { isSameZxid } from "./protocol/log.ts";
import type { Zab } from "./protocol/state.ts";
import { steps, type StepName } from "./protocol/steps.ts";

interface Join {
  readonly step: "CountEpoch" | "CountPromise" | "CountSynced" | "CountAck" | "LoseFollower" | OfFollower;
  /** Whether the step may be taken at once on this connection, if it is possible at all. */
  readonly isDue: (zab: Zab, leader: Server, follower: Server, transactionsMax: number) => boolean;
  /** Whether this entry could have another value in `zab` if the step had waited. */
  readonly mayChange: (zab: Zab, variable: string, server: Server, other: Server) => boolean;
}

const ofFollower = ["StartServing", "Deliver", "LoseLeader"] as const;
type OfFollower = (typeof ofFollower)[number];

const isQueue = (variable: string): boolean => variable === "toLeader" || variable === "toFollower";

/** A follower that serves has left these steps of the handshake behind. */
const inHandshake: Join["mayChange"] = (zab, variable, leader, follower) =>
  isQueue(variable) ||
  (variable === "progress" &&
    follower !== leader &&
    (zab.leader[follower] !== leader || zab.delivered[follower] === null));

const delivery: Omit<Join, "step"> = {
  // Clients write through the leader, so they see when it delivers.
  isDue: (_, leader, follower) => follower !== leader,
  mayChange: (zab, variable, server) =>
    variable === "toFollower" ||
    variable === "everDelivered" ||
    (variable === "delivered" && (zab.leader[server] ?? server) !== server),
};

/** Whether a latecomer gets the same messages at any time: its leader's history will not change. */
const isHistoryFinal: Join["isDue"] = (zab, leader, _, transactionsMax) => {
  const term = zab.term[leader];
  const isSettled = term?.awaits === "ACK-LD" || (term?.awaits === "ACK" && term.open.length === 0);
  return isSettled && zab.everProposed.length === transactionsMax;
};

const joins: readonly Join[] = [
  {
    step: "CountEpoch",
    isDue: (zab, leader, follower) =>
      zab.toLeader[leader][follower][0]?.type === "CEPOCH" && zab.term[leader]!.awaits !== "CEPOCH",
    mayChange: inHandshake,
  },
  {
    step: "CountPromise",
    isDue: (zab, leader, follower, transactionsMax) =>
      zab.toLeader[leader][follower][0]?.type === "ACK-E" &&
      isHistoryFinal(zab, leader, follower, transactionsMax),
    mayChange: inHandshake,
  },
  {
    step: "CountSynced",
    isDue: (zab, leader, follower, transactionsMax) =>
      zab.toLeader[leader][follower][0]?.type === "ACK-LD" &&
      zab.term[leader]!.awaits === "ACK" &&
      isHistoryFinal(zab, leader, follower, transactionsMax),
    mayChange: (_, variable) => isQueue(variable) || variable === "progress",
  },
  {
    step: "CountAck",
    isDue(zab, leader, follower) {
      const [message] = zab.toLeader[leader][follower];
      if (message?.type !== "ACK") return false;
      const term = zab.term[leader]!;
      return (
        term.awaits === "ACK" && !term.open.some((each) => isSameZxid(each.transaction.zxid, message.zxid))
      );
    },
    mayChange: (_, variable) => variable === "toLeader",
  },
  {
    step: "LoseFollower",
    isDue: (zab, leader, follower) => zab.toLeader[leader][follower].length === 0,
    mayChange: (zab, variable, ...ends) => variable === "progress" && inHandshake(zab, variable, ...ends),
  },
  { step: "StartServing", ...delivery },
  { step: "Deliver", ...delivery },
  {
    step: "LoseLeader",
    isDue: (zab, _, follower) => zab.toFollower[follower].length === 0,
    // A follower that is gone early spares the crash that would have ended its wait.
    mayChange: (zab, variable, server) =>
      variable === "failures" ||
      (variable === "leader" && zab.leader[server] === null) ||
      (variable === "delivered" && zab.leader[server] !== server),
  },
];

/** What a search of ZAB's own steps and rules may join. `variables` are those of the servers. */
export function joinableSteps(setting: ClientSetting, variables: readonly string[]): Joinable<Zab> {
  // A follower that forwards the client's write answers it when it delivers, or when it leaves.
  const hasClient = setting.readsMax > 0 || setting.operations.length > 0;
  const forwards = hasClient && setting.transactionsMax >= ownWrite;
  return {
    variables,
    observers: Object.values(readActions),
    steps: joins.map(({ step }) => step).filter((step) => !forwards || !isOfFollower(step)),
    preventedBy: (action) => (action === "Crash" ? ["LoseLeader"] : [action]),
    changing: (zab, variable, [server, other]) =>
      joins
        .filter((join) => join.mayChange(zab, variable, server as Server, other as Server))
        .map(({ step }) => step),
    joining(names) {
      const chosen = joins.filter(({ step }) => names.includes(step));
      return (now, next, taken) => takeJoined(chosen, setting, now, next, taken);
    },
  };
}

function isOfFollower(step: StepName): step is OfFollower {
  return ofFollower.includes(step as OfFollower);
}

/** Takes the steps that `taken` has made due, and returns them. */
function takeJoined(
  chosen: readonly Join[],
  { rules, transactionsMax }: ClientSetting,
  now: Zab,
  next: Zab,
  { action, parameters: [first, second] }: Taken,
): readonly Taken[] {
  if (!Object.hasOwn(steps, action)) return [];
  const actor: Server = first as Server;
  const leader = now.leader[actor] ?? next.leader[actor]!;
  // The fewer connections a step looks at, the more often the engine can reuse its result.
  const own: Server = actor === leader && isIdentity(second) ? (second as Server) : actor;
  const isForAll = actor === leader && !equal(now.term[leader] as Value, next.term[leader] as Value);
  const taken: Taken[] = [];
  const followers: readonly Server[] = isForAll ? rules.servers : [own];
  for (const follower of followers) {
    const take = ({ step, isDue }: Join): boolean => {
      if (isOfFollower(step) && next.leader[follower] !== leader) return false;
      if (!isDue(next, leader, follower, transactionsMax)) return false;
      const outcome = isOfFollower(step)
        ? steps[step](next, rules, follower)
        : steps[step](next, rules, leader, follower);
      if (outcome === disabled) return false;
      taken.push({ action: step, parameters: isOfFollower(step) ? [follower] : [leader, follower] });
      return true;
    };
    // Each of these steps takes a message or closes an end of the connection, so the loop ends.
    while (chosen.some(take));
  }
  return taken;
}
