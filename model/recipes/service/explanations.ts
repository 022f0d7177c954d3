import {
  nameOf,
  type Client,
  type Now,
  type Presentation,
  type Source,
  type Taken,
} from "../../specification/index.ts";
import { requestWords, type RecipeRequest } from "./requests.ts";
import type { ServiceState } from "./service.ts";
import { serviceTraffic, serviceWords } from "./words.ts";

type State = Now<ServiceState>;

const recipes = "https://zookeeper.apache.org/doc/r3.9.4/recipes.html";

/**
 * How the steps of a recipe are shown. `section` is the recipe's anchor in "ZooKeeper Recipes and Solutions", `title` its
 * name there.
 */
export function recipePresentation(
  title: string,
  section: string,
): Required<Pick<Presentation<ServiceState>, "step" | "traffic" | "explanation" | "sources">> {
  const recipe: Source = { title: `ZooKeeper Recipes: ${title}`, url: `${recipes}#${section}` };
  const errors: Source = {
    title: "ZooKeeper Recipes: Recoverable Errors and the GUID",
    url: `${recipes}#sc_recipes_GuidNote`,
  };
  const ofRecipe = Object.fromEntries(["Command", "Answer", "Notify"].map((action) => [action, [recipe]]));
  return {
    step: serviceWords,
    traffic: serviceTraffic,
    explanation: serviceExplanation,
    sources: { ...ofRecipe, LoseRequest: [errors, recipe], LoseReply: [errors, recipe] },
  };
}

/** What a client cannot know, and what it waits for. Other steps need no explanation. */
function serviceExplanation(before: State, after: State, { action, parameters }: Taken): string | undefined {
  const client = parameters[0] as Client;
  const name = nameOf(client);
  const request = before.request[client] as RecipeRequest | null;
  switch (action) {
    case "LoseReply":
      return request === null
        ? undefined
        : `ZooKeeper does it, but the reply is lost, so ${name} does not know that it was done: ${requestWords(request)}.`;
    case "LoseRequest":
      return request === null
        ? undefined
        : `ZooKeeper never receives ${requestWords(request)}. ${name} cannot know whether it was done.`;
    case "Answer": {
      const isWaiting =
        request !== null && "watch" in request && request.watch && after.request[client] === null;
      return isWaiting && after.watches[client].size > before.watches[client].size
        ? `${name} now waits until ${request.path}${ownerOf(request.path, client)} changes.`
        : undefined;
    }
    default:
      return undefined;
  }
}

/** ", which c2 created": a client's znode has the client's name in its path. */
function ownerOf(path: string, client: Client): string {
  const [, owner] = /<([^<>]+)>/.exec(path) ?? [];
  if (owner === undefined) return "";
  return owner === nameOf(client) ? ", its own znode," : `, which ${owner} created,`;
}
