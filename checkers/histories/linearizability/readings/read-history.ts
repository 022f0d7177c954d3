/* Applies a reading: splits a history by its keys, and turns each recorded value into that of a call. */
import { InputError } from "../../../../model/errors.ts";
import type { CallForms, Json } from "../../../../model/index.ts";
import { identityOf } from "../../../../model/sequential/data-types/index.ts";
import type { PairedHistory, TimedOperation } from "../operations.ts";
import { roleOf } from "./functions.ts";
import { type NamedRequest, nameRequests } from "./lock-owners.ts";
import type { Reading } from "./reading.ts";
import { isAmong, isTimeout } from "./refusals.ts";
import { unpackerOf } from "./value-fields.ts";

/** The calls on one object. An operation is known by the position of its invocation. */
export interface ReadObject {
  /** As JSON; undefined if the history has no keys. */
  readonly key: string | undefined;
  /** In call order, without those that were refused. */
  readonly invocations: Int32Array;
  readonly refused: readonly number[];
  /** True if two processes use it, or two owners ask for it. */
  readonly isContended: boolean;
}

export interface ReadHistory {
  /** In the order of their first calls. */
  readonly objects: readonly ReadObject[];
  operationAt(position: number): TimedOperation;
}

type Operation = { -readonly [field in keyof TimedOperation]: TimedOperation[field] };

/** Throws InputError for a call without its key, and for a response with another one. */
export function readAs(history: PairedHistory, forms: CallForms, reading: Reading): ReadHistory {
  return forms.isLock ? readLocks(history, reading) : readValues(history, forms, reading);
}

/** An object whose calls are being collected. */
interface Draft {
  readonly invocations: number[];
  readonly refused: number[];
  user: string | number | undefined;
  isContended: boolean;
}

const newDraft = (): Draft => ({ invocations: [], refused: [], user: undefined, isContended: false });

function addUser(draft: Draft, user: string | number): void {
  draft.isContended ||= (draft.user ??= user) !== user;
}

function objectsOf(
  drafts: ReadonlyMap<string | number, Draft>,
  { key }: Pick<Reading, "key">,
): readonly ReadObject[] {
  if (drafts.size === 0) return key === "none" ? objectsOf(new Map([["", newDraft()]]), { key }) : [];
  return Array.from(drafts, ([name, { invocations, refused, isContended }]) => ({
    key: key === "none" ? undefined : String(name),
    invocations: new Int32Array(invocations),
    refused,
    isContended,
  }));
}

function readValues(history: PairedHistory, forms: CallForms, reading: Reading): ReadHistory {
  const { events, invocations } = history;
  const { refusals, empty } = reading;
  const unpacker = unpackerOf(reading, forms, history);
  const isPacked = reading.key !== "none" || reading.value !== undefined;
  const hasEntries = forms.takesEntries === true && reading.key !== "none";
  const hasWords = refusals.size > 0 || empty !== undefined;
  const isRefusal = ({ f, result }: Operation): boolean =>
    result !== undefined && isAmong(result, refusals.get(f) ?? []);

  const unpackedAt = (position: number): Operation => {
    const operation: Operation = history.operationAt(position);
    const { f, argument, result } = operation;
    if (isPacked) {
      operation.argument = unpacker.argumentIn(argument);
      if (result !== undefined)
        operation.result = unpacker.resultIn(result, unpacker.keyOf(argument)!, position);
    }
    if (!hasWords || operation.result === undefined) return operation;
    if (operation.result === empty && roleOf(f) === "take") operation.result = null;
    // If false is a refusal, true only says that the call has succeeded.
    else if (forms.tellsChanges && operation.result === true && refusals.get(f)?.includes(false))
      operation.result = null;
    else if (!forms.waits && isTimeout(operation.result) && isRefusal(operation))
      [operation.result, operation.return] = [undefined, Infinity];
    return operation;
  };

  const drafts = new Map<string | number, Draft>();
  for (let at = 0; at < invocations.length; at++) {
    const position = invocations[at]!;
    const key = isPacked ? unpacker.keyOf(events.valueAt(position)) : 0;
    if (key === undefined) throw missingKeyError(history, position, reading);
    const draft = drafts.getOrInsertComputed(hasEntries ? 0 : identityOf(key), newDraft);
    addUser(draft, events.processIdAt(position));
    (hasWords && isRefusal(unpackedAt(position)) ? draft.refused : draft.invocations).push(position);
  }
  if (!hasEntries) return { objects: objectsOf(drafts, reading), operationAt: unpackedAt };
  // The specification splits its entries by itself.
  const operationAt = (position: number): Operation =>
    asEntry(unpackedAt(position), unpacker.keyOf(events.valueAt(position))!);
  return { objects: objectsOf(drafts, { key: "none" }), operationAt };
}

function asEntry(operation: Operation, key: Json): Operation {
  operation.argument = { key, value: operation.argument };
  if (operation.result !== undefined) operation.result = { key, value: operation.result };
  return operation;
}

function missingKeyError(history: PairedHistory, position: number, { key }: Reading): InputError {
  const expected =
    key === "pair" ? "[key value] in every invocation and completion" : `the field ${key} in every call`;
  return new InputError(
    `${history.locate(position)}: expected ${expected}`,
    "say with --key what names the object",
  );
}

function readLocks(history: PairedHistory, reading: Reading): ReadHistory {
  const named = Array.from<NamedRequest | undefined>({ length: history.events.length });
  for (const each of nameRequests(history, reading)) named[each.request.position] = each;
  const drafts = new Map<string | number, Draft>();
  for (const position of history.allInvocations()) {
    const { request, key = null, argument } = named[position] ?? {};
    const draft = drafts.getOrInsertComputed(identityOf(key), newDraft);
    // A request that fails or is refused also shows that somebody else wanted the lock.
    const owner = reading.owner === "client" ? undefined : argument?.owner;
    if (request?.isAcquire) addUser(draft, identityOf(owner ?? request.process));
    if (history.hasFailed(position)) continue;
    const isRefused =
      request?.result !== undefined && isAmong(request.result, reading.refusals.get(request.f) ?? []);
    (isRefused ? draft.refused : draft.invocations).push(position);
  }
  return {
    objects: objectsOf(drafts, reading),
    operationAt(position) {
      const operation: Operation = history.operationAt(position);
      const call = named[position];
      if (call !== undefined) [operation.argument, operation.result] = [call.argument as Json, call.result];
      return operation;
    },
  };
}
