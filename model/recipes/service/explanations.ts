import { inWords } from "../../plural.ts";
import { nameOf, type Now, type Presentation, type Source, type Taken } from "../../specification/index.ts";
import { serviceFinding, servicePicture, shortName } from "./picture.ts";
import { isRead, requestWords, type RecipeResponse, type RecipeRequest } from "./requests.ts";
import type { ServiceState } from "./service.ts";
import { serviceStepOf, type ServiceStep } from "./steps.ts";
import { serviceTraffic, serviceWords } from "./words.ts";

/*
 * Explains the steps of a recipe's model to readers who do not know ZooKeeper's API; words.ts has the terse
 * form. An explanation has up to three sentences: what happens, whose watches that fires, and how the step's
 * client reacts.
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
): Required<Omit<Presentation<ServiceState>, "channel" | "message" | "added">> {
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
  const step = serviceStepOf(before, after, taken);
  if (step === undefined) return undefined;
  const action = describeAction(step);
  if (action === undefined) return undefined;
  const sentences = [action, describeWakeUps(step), describeReaction(step)];
  return sentences.filter((sentence) => sentence !== undefined).join(" ");
}

function describeWakeUps({ woken }: ServiceStep): string | undefined {
  return woken.length === 0 ? undefined : `That wakes ${inWords(woken.map(nameOf))}.`;
}

/** The request that the client sends next, or else its new phase, if it has one. */
function describeReaction({ action, client, request, sent, newPhase }: ServiceStep): string | undefined {
  if (sent !== null) {
    const isLoss = action === "LoseRequest" || action === "LoseReply";
    const isRetry = isLoss && request !== null && isRepeated(request, sent);
    const sync = isRead(sent) && sent.sync ? "sync and " : "";
    return `${nameOf(client)} sends ${sync}${sent.op}${isRetry ? " again" : ""}.`;
  }
  return newPhase === undefined ? undefined : `${nameOf(client)} is now ${newPhase}.`;
}

/** A second create counts even under another name, because that is the mistake to notice. */
function isRepeated(lost: RecipeRequest, sent: RecipeRequest): boolean {
  return lost.op === "create" ? sent.op === "create" : requestWords(lost) === requestWords(sent);
}

function describeAction(step: ServiceStep): string | undefined {
  const name = nameOf(step.client);
  switch (step.action) {
    case "Command":
      return `The program of ${name} calls ${step.command}.`;
    case "Answer": {
      const lag = step.behind === 0 ? "" : ", at a server that lags";
      return `${describeResponse(name, step.request, step.response)}${lag}.`;
    }
    case "LoseReply":
      return `${describeResponse(name, step.request, step.response)}, but the reply is lost.`;
    case "LoseRequest":
      if (step.request === null) return `${name} loses its connection.`;
      return `${name} loses its connection, and its ${step.request.op} never arrives.`;
    case "Notify":
      return `${name} receives ${step.event.type} for ${shortName(step.event.path)}.`;
    case "Reconnect":
      return `${name} connects again.`;
    case "Expire": {
      const gone = step.deleted.map(shortName);
      const removed = gone.length === 0 ? "" : `, which deletes ${inWords(gone)}`;
      const knowledge = step.isUnaware
        ? ` ${name} does not know.`
        : ` ${name} learns that, and opens a new session.`;
      return `The session of ${name} expires${removed}.${knowledge}`;
    }
    case "LearnExpiry":
      return `${name} learns that its session has expired, and opens a new one.`;
    case "Apply":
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
