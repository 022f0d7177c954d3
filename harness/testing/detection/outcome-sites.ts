import { isDeepStrictEqual } from "node:util";
import { type Event, type Json, type JsonObject, type Stat, fieldsOf } from "../../../model/index.ts";
import type { Random } from "../../../model/random.ts";
import type { ErrorCode } from "../../../model/sequential/znodes/index.ts";
import { type Keys, type Site, offByOne, pickOther, withField } from "./corruption.ts";
import { type AnsweredRequest, partsOf } from "./exchanges.ts";
import { resultFields } from "./field-sites.ts";

/* Corrupts a response as a whole. The new one is what a server could have sent in another state. */

const writes: ReadonlySet<string> = new Set(["create", "delete", "setData", "setACL", "check", "multi"]);

/** The errors by which a server says something about its tree or its watches. */
const errorsByOp: Readonly<Record<AnsweredRequest["op"], readonly ErrorCode[]>> = {
  create: ["NodeExists", "NoNode", "NoChildrenForEphemerals", "NoAuth"],
  delete: ["NoNode", "BadVersion", "NotEmpty", "NoAuth"],
  setData: ["NoNode", "BadVersion", "NoAuth"],
  setACL: ["NoNode", "BadVersion", "NoAuth"],
  check: ["NoNode", "BadVersion", "NoAuth"],
  exists: ["NoNode", "NoAuth"],
  getData: ["NoNode", "NoAuth"],
  getChildren: ["NoNode", "NoAuth"],
  getACL: ["NoNode", "NoAuth"],
  getAllChildrenNumber: ["NoNode", "NoAuth"],
  removeWatches: ["NoWatcher"],
  checkWatches: ["NoWatcher"],
  reconfig: ["BadVersion"],
  // These two have the errors of their parts.
  multi: [],
  multiRead: [],
  sync: [],
  addWatch: [],
  setWatches: [],
  addAuth: [],
  closeSession: [],
  getEphemerals: [],
  whoAmI: [],
  ping: [],
};

export function outcomeSites(exchanges: readonly AnsweredRequest[]): readonly Site[] {
  const sites: Site[] = [];
  const successes: AnsweredRequest[] = [];
  for (const exchange of exchanges) {
    const { op, response, request } = exchange;
    const group = writes.has(op) ? "write" : "read";
    const isOk = response.type === "ok";
    const canFail =
      partsOf(request).length > 0 ? op === "multi" : errorsByOp[op].some((error) => error !== response.error);
    if (canFail) {
      const kind = isOk ? `${group}: ok to error` : `${group}: another error`;
      sites.push(replacement(kind, exchange, (random) => failure(exchange, random)));
    }

    if (isOk && writes.has(op)) {
      sites.push(...conditionSites(exchange));
    } else {
      const result = writes.has(op)
        ? writeResult({ ...request, op }, response, successes)
        : earlierResult(exchange, successes);
      const kind = isOk ? "read: stale result" : `${group}: error to ok`;
      if (result !== undefined) sites.push(replacement(kind, exchange, () => success(exchange, result)));
    }
    if (isOk) successes.push(exchange);
  }
  return sites;
}

function replacement(
  kind: string,
  { op, response }: AnsweredRequest,
  replace: (random: Random) => Event,
): Site {
  const outcomeOf = (event: Event): Json =>
    event.type === "ok" ? { ok: resultIn(event, op) } : (fieldsOf(event.value)["results"] ?? event.error!);
  return {
    kind,
    message: op,
    event: response,
    corrupt(random) {
      const changed = replace(random);
      const edits = [{ replaced: response, by: [changed] }];
      return { field: "outcome", before: outcomeOf(response), after: outcomeOf(changed), edits };
    },
  };
}

function resultIn({ value }: Event, op: AnsweredRequest["op"]): JsonObject {
  const names: readonly string[] = resultFields[op];
  return Object.fromEntries(Object.entries(fieldsOf(value)).filter(([name]) => names.includes(name)));
}

function failure({ op, request, response }: AnsweredRequest, random: Random): Event {
  const parts = op === "multi" ? partsOf(request) : [{ op }];
  const culprit = random.below(parts.length);
  const errors = errorsByOp[parts[culprit]!["op"] as AnsweredRequest["op"]];
  const error = pickOther<string>(errors, response.error ?? "ok", random);
  const results = parts.map((_, position) => {
    if (position === culprit) return { op: "error", error };
    return { op: "error", error: position < culprit ? "ok" : "RuntimeInconsistency" };
  });
  return { ...response, type: "fail", error, value: op === "multi" ? { ...request, results } : request };
}

function success({ request, response }: AnsweredRequest, result: JsonObject): Event {
  const { error: _, ...rest } = response;
  return { ...rest, type: "ok", value: { ...request, ...result } };
}

/** The last different result of the same read, if there is one. */
function earlierResult(
  { op, request, response }: AnsweredRequest,
  successes: readonly AnsweredRequest[],
): JsonObject | undefined {
  const own = response.type === "ok" ? resultIn(response, op) : undefined;
  if (resultFields[op].length === 0) return own === undefined ? {} : undefined;
  return successes
    .filter((other) => other.op === op && other.request["path"] === request["path"])
    .filter((other) => isDeepStrictEqual(other.request, request))
    .map((other) => resultIn(other.response, op))
    // A getChildren may ask for a Stat or not, which its invocation does not show.
    .filter((result) => own === undefined || Object.keys(result).length === Object.keys(own).length)
    .findLast((result) => !isDeepStrictEqual(result, own));
}

/** What a failed write might have returned. Undefined if that needs a Stat, and the path never showed one. */
function writeResult(
  request: JsonObject,
  response: Event,
  successes: readonly AnsweredRequest[],
): JsonObject | undefined {
  const { op, path, mode, data } = request;
  if (op === "delete" || op === "check") return {};
  if (op === "create")
    return { path: String(path) + (String(mode).includes("sequential") ? "0000000000" : "") };
  if (op === "multi") {
    const results: JsonObject[] = [];
    for (const part of partsOf(request)) {
      const result = writeResult(part, response, successes);
      if (result === undefined) return undefined;
      results.push({ op: part["op"]!, ...result });
    }
    return { results };
  }

  const values = successes.map((other) => fieldsOf(other.response.value));
  const stat = values.findLast((value) => value["path"] === path && "stat" in value)?.["stat"] as
    | Stat
    | undefined;
  if (stat === undefined) return undefined;
  if (op === "setACL") return { stat: { ...stat, aversion: stat.aversion + 1 } };
  const dataLength = Buffer.byteLength(String(data ?? ""));
  return { stat: { ...stat, mzxid: response.zxid!, version: stat.version + 1, dataLength } };
}

/** A write that succeeded gets another version as its condition, as if the server had ignored that. */
function conditionSites({ op, request, invocation, response }: AnsweredRequest): readonly Site[] {
  const siteAt = ({ version }: JsonObject, message: string, keys: Keys): readonly Site[] => {
    if (typeof version !== "number") return [];
    const corrupt: Site["corrupt"] = (random) => {
      // In place of -1, this may happen to be the right version. Then the logs do not expose it.
      const after = version === -1 ? random.between(1, 3) : offByOne(version, random);
      const edits = [invocation, response].map((event) => ({
        replaced: event,
        by: [withField(event, keys, after)],
      }));
      return { field: keys.join("."), before: version, after, edits };
    };
    return [{ kind: "write: ignored version", message, event: response, corrupt }];
  };
  if (op !== "multi") return siteAt(request, op, ["value", "version"]);
  return partsOf(request).flatMap((part, position) =>
    siteAt(part, `multi/${String(part["op"])}`, ["value", "operations", position, "version"]),
  );
}
