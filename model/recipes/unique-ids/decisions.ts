import { childPath, sequenceNumber } from "../../sequential/index.ts";
import type { Variant } from "../../specification/index.ts";
import { rest, send, type Decision } from "../decisions.ts";
import type { RecipeRequest, RecipeResult } from "../service/index.ts";
import type { ClientChanges, CorrectClient } from "../variant.ts";

/*
 * Unique ids, from the names of sequential znodes or from the versions of a counter. If the response is lost,
 * nobody gets the id. A gap is harmless; a duplicate is not.
 */

/** What a client knows: the last id that it was given, if any. */
export type TakerState =
  | { readonly phase: "idle" | "taking" }
  | { readonly phase: "given"; readonly id: number };

type TakerDecisions = CorrectClient<TakerState, "generate">;

/** Where ids come from: the names of sequential znodes, or the versions of a counter. */
export type IdSource = "names" | "versions";

/** The recipe with a change: `zabcheck explore unique-ids --variant ./my-variant.ts`. */
export interface UniqueIdsVariant extends Variant, ClientChanges<TakerState, "generate", TakerDecisions> {
  /** The recipe that it changes; "names" by default. */
  readonly idsFrom?: IdSource;
}

/** Ids are the numbers of persistent sequential znodes below `path`. */
export function sequentialIds(path: string): TakerDecisions {
  const create: RecipeRequest = {
    op: "create",
    path: childPath(path, "id-"),
    data: "",
    ephemeral: false,
    sequential: true,
  };
  return takerDecisions(path, create, (result) => sequenceNumber(result.path));
}

/** Ids are the versions of the znode `path`: each setData makes a new one. */
export function versionIds(path: string): TakerDecisions {
  return takerDecisions(path, { op: "setData", path, data: "", version: -1 }, ({ version }) => version);
}

function takerDecisions(
  path: string,
  ask: RecipeRequest,
  idIn: (result: RecipeResult) => number | undefined,
): TakerDecisions {
  return {
    path,
    phases: ["idle", "taking", "given"],
    allCommands: ["generate"],
    start: { phase: "idle" },
    commands: ({ phase }) => (phase === "taking" ? [] : ["generate"]),
    decide(state, event): Decision<TakerState> {
      if (event.type === "command") return send({ phase: "taking" }, ask);
      if (state.phase !== "taking") return rest(state);
      const id =
        event.type === "response" && event.response.error === null ? idIn(event.response) : undefined;
      return rest(id === undefined ? { phase: "idle" } : { phase: "given", id });
    },
  };
}
