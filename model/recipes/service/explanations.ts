import { inWords } from "../../plural.ts";
import {
  nameOf,
  type Client,
  type Now,
  type Presentation,
  type Source,
  type Taken,
} from "../../specification/index.ts";
import { serviceFinding, servicePicture, shortName } from "./picture.ts";
import type { RecipeResponse, RecipeRequest } from "./requests.ts";
import { deletedPaths, wokenBy, type ServiceState } from "./service.ts";
import { responseTo, deliveredEvent, phaseOf, sentBy, serviceTraffic, serviceWords } from "./words.ts";

/*
 * Explains the steps of a recipe's model to readers who do not know ZooKeeper's API; words.ts has the terse
 * form. An explanation has up to three sentences: what happens, whose watches that fires, and how the step's
 * client reacts. Each is derived from the states `before` and `after` the step.
 */

type State = Now<ServiceState>;

const recipes = "https://zookeeper.apache.org/doc/r3.9.4/recipes.html";

/**
 * How the steps of a recipe are shown. `section` is the recipe's anchor in "ZooKeeper Recipes and Solutions",
 * `title` its name there.
 */
export function recipePresentation(
  title: string,
  section: string,
): Required<Omit<Presentation<ServiceState>, "channel" | "message">> {
  const recipe: Source = { title: `ZooKeeper Recipes: ${title}`, url: `${recipes}#${section}` };
  const errors: Source = {
    title: "ZooKeeper Recipes: Recoverable Errors and the GUID",
    url: `${recipes}#sc_recipes_GuidNote`,
  };
  return {
    step: serviceWords,
    traffic: serviceTraffic,
    explanation: serviceExplanation,
    picture: servicePicture,
    finding: serviceFinding,
    sources: {
      Command: [recipe],
      Answer: [recipe],
      Notify: [recipe],
      LoseRequest: [errors, recipe],
      LoseReply: [errors, recipe],
    },
  };
}

/** A step in plain sentences. Znodes have the short names that the picture gives them. */
function serviceExplanation(before: State, after: State, taken: Taken): string | undefined {
  const client = taken.parameters[0] as Client;
  const action = describeAction(before, after, taken);
  if (action === undefined) return undefined;
  const sentences = [
    action,
    describeWakeUps(before, after, client),
    describeReaction(before, after, taken.action, client),
  ];
  return sentences.filter((sentence) => sentence !== undefined).join(" ");
}

/** Names the other clients whose watches the step's deletions fire, if there are any. */
function describeWakeUps(before: State, after: State, client: Client): string | undefined {
  const woken = new Set(deletedPaths(before, after).flatMap((path) => wokenBy(before, path)));
  const others = [...woken].filter((other) => other !== client).map(nameOf);
  return others.length === 0 ? undefined : `That wakes ${inWords(others)}.`;
}

/** The request that the client sends next, or else its new phase, if it has one. */
function describeReaction(before: State, after: State, action: string, client: Client): string | undefined {
  const sent = sentBy(before, after, action, client);
  if (sent !== null) {
    const isLoss = action === "LoseRequest" || action === "LoseReply";
    const isRetry = isLoss && before.request[client]?.op === sent.op;
    return `${nameOf(client)} sends ${sent.op}${isRetry ? " again" : ""}.`;
  }
  const phase = phaseOf(after, client);
  if (phase === undefined || phase === phaseOf(before, client)) return undefined;
  return `${nameOf(client)} is now ${phase}.`;
}

function describeAction(before: State, after: State, { action, parameters }: Taken): string | undefined {
  const client = parameters[0] as Client;
  const name = nameOf(client);
  // Answer and LoseReply are enabled only while a request is in flight, so it is not null in those cases.
  const request = before.request[client] as RecipeRequest | null;
  switch (action) {
    case "Command":
      return `The program of ${name} calls ${String(parameters[1])}.`;
    case "Answer": {
      // How many pending transactions the server applies first. The unreduced service has no such parameter.
      const applied = Number(parameters[1] ?? 0);
      const { response, behind } = responseTo(before, client, request!, applied);
      return `${describeResponse(name, request!, response)}${behind === 0 ? "" : ", at a server that lags"}.`;
    }
    case "LoseReply": {
      // Only writes lose their replies, and the server's lag does not affect a write.
      const { response } = responseTo(before, client, request!, 0);
      return `${describeResponse(name, request!, response)}, but the reply is lost.`;
    }
    case "LoseRequest":
      if (request === null) return `${name} loses its connection.`;
      return `${name} loses its connection, and its ${request.op} never arrives.`;
    case "Notify": {
      const event = deliveredEvent(before, after, client);
      return event && `${name} receives ${event.type} for ${shortName(event.path)}.`;
    }
    case "Reconnect":
      return `${name} connects again.`;
    case "Expire": {
      const gone = deletedPaths(before, after).map(shortName);
      const removed = gone.length === 0 ? "" : `, which deletes ${inWords(gone)}`;
      // A client that learns of the expiry in the same step already has a new session, which is "alive".
      const unaware = after.session[client] === "expired" ? ` ${name} does not know.` : "";
      return `The session of ${name} expires${removed}.${unaware}`;
    }
    case "LearnExpiry":
      return `${name} learns that its session has expired.`;
    default:
      return undefined;
  }
}

/** What ZooKeeper does for a request, or what the client reads. */
function describeResponse(name: string, request: RecipeRequest, response: RecipeResponse): string {
  if (request.op === "multi")
    return `The multi of ${name} ${response.error === null ? "succeeds" : `fails with ${response.error}`}`;
  const node = shortName(request.path);
  if (response.error !== null) return `${name} gets ${response.error} for its ${request.op} of ${node}`;
  switch (request.op) {
    case "create":
      return `ZooKeeper creates ${shortName(response.path)} for ${name}`;
    case "delete":
      return `ZooKeeper deletes ${node} for ${name}`;
    case "setData":
      return `ZooKeeper writes version ${response.version} of ${node} for ${name}`;
    case "getChildren":
      return `${name} ${request.watch ? "reads and watches" : "reads"} the list: ${response.children.map(shortName).join(", ") || "empty"}`;
    case "getData":
      return `${name} ${request.watch ? "reads and watches" : "reads"} version ${response.version} of ${node}`;
    case "exists":
      return request.watch ? `${name} sets a watch on ${node}` : `${name} sees that ${node} exists`;
  }
}
