import type { Json, Random } from "../../../../../model/index.ts";
import { isAcquire } from "./lock-models.ts";
import { type Fields, type Spelling, type TrueReading, type Written, nodeOf } from "./spelling.ts";
import type { TrueCall, TrueHistory } from "./truth.ts";

interface Choices {
  readonly key: "none" | "value" | "pair" | "field" | "beside";
  readonly keyField: string;
  readonly keyNames: readonly Json[];
  /** `response` is a field that only responses have. */
  readonly owner: "process" | "value" | "field" | "response" | "beside" | "session";
  readonly ownerField: string;
  /** If so, only a grant and its release name the owner. */
  readonly isLease: boolean;
  readonly ownerNames: "number" | "hex" | "c" | "client-" | "locker-";
  /** With `path`, each grant answers with a znode of its own. */
  readonly acknowledgement: "echo" | "nil" | "true" | "OK" | "one" | "field" | "path";
  readonly refusal: "fail" | "false" | "busy" | "nil" | "zero" | "field";
  readonly extra: "none" | "ttl" | "node" | "nodeBeside";
}

const ownerPlaces = {
  client: { process: 10, value: 4, field: 4, response: 1, beside: 1, session: 0 },
  session: { process: 0, value: 2, field: 2, response: 0, beside: 0, session: 4 },
  token: { process: 0, value: 3, field: 2, response: 0, beside: 0, session: 0 },
  lease: { process: 0, value: 1, field: 1, response: 0, beside: 0, session: 0 },
};

const ownerFields = {
  client: { owner: 5, client: 3, holder: 1, "client-id": 1 },
  session: { session: 3, owner: 2 },
  token: { token: 4, owner: 1, id: 1 },
  lease: { token: 1, lease: 1 },
};

/** A tool's refusal goes with its acknowledgement. */
const refusalsBeside = {
  echo: { fail: 12, false: 1, busy: 1 },
  nil: { fail: 12, false: 1, busy: 1 },
  true: { fail: 3, false: 8, nil: 1 },
  OK: { fail: 3, nil: 5, busy: 2 },
  one: { fail: 1, zero: 4 },
  field: { fail: 1, field: 4 },
  path: { fail: 6, false: 1 },
};

const keyNames = [
  ["a", "b", "c"],
  ["lock-1", "lock-2", "lock-3"],
  ["/locks/orders", "/locks/users", "/locks/jobs"],
  [0, 1, 2],
];

/**
 * nil and 0 are refusals only beside a success. Otherwise two systems write the same events:
 *
 * - `acquire -> 0` twice: a correct lock has refused both, or a broken one has granted both with the status 0.
 * - `acquire -> true`, `release -> nil`, `acquire -> true`: a correct lock's release returns nothing, or a broken
 *   lock has refused it and lets a second client in. So nil needs a success of its own kind, acquire or release.
 */
function canShow(refusal: Choices["refusal"], calls: readonly TrueCall[]): boolean {
  const successes = calls.filter((call) => !call.isRefused && !call.timedOut);
  if (refusal === "zero") return successes.length > 0;
  const hasSuccessLike = (call: TrueCall): boolean =>
    successes.some((other) => isAcquire(other) === isAcquire(call));
  return refusal !== "nil" || calls.every((call) => !call.isRefused || hasSuccessLike(call));
}

function drawChoices({ ownerLifetime, objects, calls }: TrueHistory, random: Random): Choices {
  const owner = random.weighted(ownerPlaces[ownerLifetime]);
  const key = random.weighted({
    none: objects === 1 ? 25 : 0,
    value: owner === "value" || owner === "field" ? 0 : 4,
    pair: 3,
    field: owner === "value" ? 0 : 4,
    beside: 1,
  });
  const hasPlainValue = owner === "value" || key === "value";
  const isLease = ownerLifetime === "lease";
  const acknowledgement =
    owner === "response" || isLease
      ? random.weighted({ echo: 2, field: owner === "value" ? 0 : 1 })
      : random.weighted({ echo: 9, nil: 2, true: 4, OK: 2, one: 1, field: 1, path: 1 });
  const refusal = random.weighted(refusalsBeside[acknowledgement] as Record<Choices["refusal"], number>);
  const ownerField = random.weighted<string>(ownerFields[ownerLifetime]);
  // A number that a grant answers as its token is a fencing token, and would have to increase.
  const mayBeNumber = !isLease || (owner === "field" && ownerField !== "token");
  return {
    key,
    keyField: random.weighted({ lock: 4, key: 4, name: 1, resource: 1 }),
    keyNames: random.pick(keyNames),
    owner,
    ownerField,
    isLease,
    ownerNames:
      ownerLifetime === "client"
        ? random.weighted({ number: 3, hex: 2, c: 2, "client-": 2, "locker-": 1 })
        : random.weighted({ number: mayBeNumber ? 1 : 0, hex: 4 }),
    acknowledgement,
    refusal: canShow(refusal, calls) ? refusal : "fail",
    extra: random.weighted({
      none: 14,
      nodeBeside: 2,
      ttl: hasPlainValue ? 0 : 3,
      node: hasPlainValue ? 0 : 1,
    }),
  };
}

/** Draws how a tool writes the calls of a lock. */
export function drawLockSpelling(
  history: TrueHistory,
  random: Random,
  { hasOwners }: { hasOwners: boolean },
): Spelling {
  const choices = drawChoices(history, random);
  const { owner, ...withoutOwner } = readingOf(choices);
  return {
    choices,
    reading: hasOwners ? { ...withoutOwner, owner } : withoutOwner,
    invocation: (call) => written(choices, call, argumentOf(asInvoked(choices, call), call)),
    response: (call) =>
      call.isRefused && choices.refusal === "fail"
        ? undefined
        : written(choices, call, answerOf(choices, call)),
    shown: (call) => call,
  };
}

/** Until it is granted, a lease has no name. */
function asInvoked(choices: Choices, call: TrueCall): Choices {
  return choices.isLease && isAcquire(call) ? { ...choices, owner: "process" } : choices;
}

function hexOf(owner: number): string {
  return (Math.imul(owner + 1, 0x9e3779b1) >>> 0).toString(16);
}

function ownerName({ ownerNames }: Choices, { owner }: TrueCall): Json {
  if (ownerNames === "number") return owner!;
  return ownerNames === "hex" ? hexOf(owner!) : `${ownerNames}${owner! + 1}`;
}

function fieldsAt(place: "field" | "beside", choices: Choices, call: TrueCall): Fields {
  const hasNode = choices.extra === (place === "field" ? "node" : "nodeBeside");
  return {
    ...(choices.key === place && { [choices.keyField]: choices.keyNames[call.object]! }),
    ...(choices.owner === place && { [choices.ownerField]: ownerName(choices, call) }),
    ...(hasNode && { node: nodeOf(call) }),
    ...(place === "field" && choices.extra === "ttl" && isAcquire(call) && { ttl: 30_000 }),
    ...(place === "beside" && choices.owner === "session" && { session: `0x${hexOf(call.owner!)}` }),
  };
}

function argumentOf(choices: Choices, call: TrueCall): Json {
  if (choices.key === "value") return choices.keyNames[call.object]!;
  if (choices.owner === "value") return ownerName(choices, call);
  const fields = fieldsAt("field", choices, call);
  return Object.keys(fields).length > 0 ? fields : null;
}

const refusals = { false: false, busy: "busy", nil: null, zero: 0 } as const;
const acknowledgements = { nil: null, true: true, OK: "OK", one: 1 } as const;

function answerOf(choices: Choices, call: TrueCall): Json {
  const { acknowledgement, refusal, owner, ownerField } = choices;
  if (call.isRefused && refusal !== "fail" && refusal !== "field") return refusals[refusal];
  if (acknowledgement === "path")
    return isAcquire(call) ? `/locks/${call.object}/lock-${String(call.start).padStart(10, "0")}` : null;
  if (acknowledgement === "echo" && owner !== "response") return argumentOf(choices, call);
  if (acknowledgement !== "echo" && acknowledgement !== "field") return acknowledgements[acknowledgement];
  return {
    ...fieldsAt("field", call.isRefused ? asInvoked(choices, call) : choices, call),
    ...(owner === "response" && { [ownerField]: ownerName(choices, call) }),
    ...(acknowledgement === "field" && { [isAcquire(call) ? "acquired" : "released"]: !call.isRefused }),
  };
}

function written(choices: Choices, call: TrueCall, value: Json): Written {
  return {
    value: choices.key === "pair" ? [choices.keyNames[call.object]!, value] : value,
    beside: fieldsAt("beside", choices, call),
  };
}

function readingOf({ key, keyField, owner, ownerField, refusal }: Choices): TrueReading {
  const field = `:${ownerField}` as const;
  // If only the process names the owner, that is the client, which may have had several processes.
  const owners = {
    process: "client",
    value: "value",
    session: "session",
    field,
    response: field,
    beside: field,
  } as const;
  const inFields = [{ acquired: false }, { released: false }];
  return {
    key: key === "field" || key === "beside" ? `:${keyField}` : key,
    owner: owners[owner],
    refusals: refusal === "fail" ? [] : refusal === "field" ? inFields : [refusals[refusal]],
  };
}
