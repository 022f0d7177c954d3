import { nameOf, type Now, type Taken, type Traffic } from "../../specification/index.ts";
import { responseWords, requestWords, type RecipeWatchEvent } from "./requests.ts";
import type { ServiceState } from "./service.ts";
import { serviceStepOf, type ServiceStep } from "./steps.ts";

/* Describes the steps of a recipe's model (steps.ts) for counterexamples: as one line, and as messages. */

type State = Now<ServiceState>;

/**
 * A step of the service in the words of the client API: what is called, what it answers, what the client does
 * then.
 */
export function serviceWords(before: State, after: State, taken: Taken): string | undefined {
  const step = serviceStepOf(before, after, taken);
  if (step === undefined) return undefined;
  const wakes = step.woken.length === 0 ? "" : `; that wakes ${step.woken.map(nameOf).join(", ")}`;
  return `${nameOf(step.client)}: ${describeAction(step)}${describeReaction(step)}${wakes}`;
}

/** The requests, replies and watch events of a step, as messages between its client and ZooKeeper. */
export function serviceTraffic(before: State, after: State, taken: Taken): readonly Traffic[] {
  const step = serviceStepOf(before, after, taken);
  if (step === undefined) return [];
  const { client, request, sent } = step;
  const toServer = { from: nameOf(client), to: "ZooKeeper" };
  const toClient = { from: toServer.to, to: toServer.from };
  const traffic: Traffic[] = [];
  if (step.action === "Answer" || step.action === "LoseReply") {
    // In this one step, the request arrives, the reply leaves, and the reply arrives or is lost.
    const text = `reply to ${requestWords(step.request)}`;
    traffic.push({ ...toServer, kind: "receive" }, { ...toClient, kind: "send", text });
    traffic.push({ ...toClient, kind: step.action === "Answer" ? "receive" : "lose" });
  } else if (step.action === "Notify") {
    const text = eventWords(step.event);
    traffic.push({ ...toClient, kind: "send", text }, { ...toClient, kind: "receive" });
  } else if (request !== null && (sent !== null || after.request[client] === null)) {
    // The pending request was replaced or dropped without an answer.
    traffic.push({ ...toServer, kind: "lose" });
  } else if (step.action === "LoseRequest") {
    // The connection breaks while no request is in flight.
    traffic.push({ ...toServer, kind: "cut" });
  }
  if (sent !== null) traffic.push({ ...toServer, kind: "send", text: requestWords(sent) });
  return traffic;
}

function describeAction(step: ServiceStep): string {
  switch (step.action) {
    case "Command":
      return step.command;
    case "Answer": {
      const lag = step.behind === 0 ? "" : `, from a server that is ${step.behind} behind`;
      return `${requestWords(step.request)} = ${responseWords(step.request, step.response)}${lag}`;
    }
    case "Notify":
      return `receives ${eventWords(step.event)}`;
    case "Apply":
      return "its server applies a transaction";
    case "LoseRequest":
      if (step.request === null) return "loses its connection";
      return `${requestWords(step.request)} is lost with the connection`;
    case "LoseReply":
      return `${requestWords(step.request)} takes effect, its reply is lost with the connection`;
    case "Reconnect":
      if (step.events.length === 0) return "connects again";
      return `connects again, where its watches report ${step.events.map(eventWords).join(", ")}`;
    case "Expire": {
      const paths = step.deleted.map((path) => JSON.stringify(path));
      const removed = paths.length === 0 ? "" : `, and with it ${paths.join(", ")}`;
      return `the session expires${removed}; it ${step.isUnaware ? "does not know" : "learns of it"}`;
    }
    case "LearnExpiry":
      return "learns that its session has expired";
  }
}

function eventWords({ type, path }: RecipeWatchEvent): string {
  return `${type} ${JSON.stringify(path)}`;
}

/** What the client does next: what it sends, or what it has become. */
function describeReaction({ sent, newPhase }: ServiceStep): string {
  if (sent !== null) return `; it sends ${requestWords(sent)}`;
  return newPhase === undefined ? "" : `; it is ${newPhase}`;
}
