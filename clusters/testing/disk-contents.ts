import * as fc from "fast-check";
import type {
  LogEnd,
  LoggedTransaction,
  Stat,
  SubTransactionBody,
  Transaction,
  TransactionBody,
} from "../../model/index.ts";
import { acls } from "./arbitraries.ts";
import { bufferSource } from "../protocol/disk/byte-source.ts";
import { type LogReaderOptions, readLog } from "../protocol/disk/log-reader.ts";
import type { Snapshot } from "../protocol/disk/testing/index.ts";

const int32 = fc.integer({ min: -(2 ** 31), max: 2 ** 31 - 1 });

const path = fc.string({ unit: "grapheme", maxLength: 8 }).map((name) => `/${name}`);

const data = fc.option(fc.string({ unit: "grapheme", maxLength: 20 }), { nil: null });

const zxids = fc.maxSafeNat();

const create = fc.record({ path, data, acl: acls, parentCversion: int32 });

const subBodies: fc.Arbitrary<SubTransactionBody> = fc.oneof(
  fc
    .tuple(create, fc.boolean())
    .map(([fields, ephemeral]) => ({ type: "create" as const, ...fields, ephemeral })),
  create.map((fields) => ({ type: "createContainer" as const, ...fields, ephemeral: false })),
  fc
    .tuple(create, fc.maxSafeNat())
    .map(([fields, ttlMs]) => ({ type: "createTTL" as const, ...fields, ephemeral: false, ttlMs })),
  fc.record({ type: fc.constantFrom("delete" as const, "deleteContainer" as const), path }),
  fc.record({ type: fc.constant("setData" as const), path, data, version: int32 }),
  fc.record({ type: fc.constant("check" as const), path, version: int32 }),
  fc
    .constantFrom("NoNode" as const, "BadVersion" as const)
    .map((error) => ({ type: "error" as const, error })),
);

const bodies: fc.Arbitrary<TransactionBody> = fc.oneof(
  subBodies,
  fc.record({ type: fc.constant("setACL" as const), path, acl: acls, version: int32 }),
  fc.record({ type: fc.constant("createSession" as const), timeoutMs: int32 }),
  fc.record({
    type: fc.constant("closeSession" as const),
    paths: fc.option(fc.array(path, { maxLength: 3 }), { nil: null }),
  }),
  fc.record({ type: fc.constant("multi" as const), transactions: fc.array(subBodies, { maxLength: 4 }) }),
  fc.record({ type: fc.constant("reconfig" as const), path, data, version: int32 }),
);

export const transactions: fc.Arbitrary<Transaction> = fc.record({
  header: fc.record({
    session: fc.bigInt({ min: 0n, max: 2n ** 64n - 1n }).map((id) => `0x${id.toString(16)}`),
    cxid: int32,
    zxid: zxids,
    timeMs: fc.maxSafeNat(),
  }),
  body: bodies,
});

export const setData = (zxid: number, text = "value"): Transaction => ({
  header: { session: "0x1000012ab340000", cxid: 3, zxid, timeMs: 1_700_000_000_000 },
  body: { type: "setData", path: "/a", data: text, version: 1 },
});

export function readAll(
  bytes: Buffer,
  options: LogReaderOptions = {},
): { records: LoggedTransaction[]; end: LogEnd } {
  const reader = readLog(bufferSource(bytes), options);
  const records: LoggedTransaction[] = [];
  for (;;) {
    const next = reader.next();
    if (next.done === true) return { records, end: next.value };
    records.push(next.value);
  }
}

export const zxidsOf = (records: readonly LoggedTransaction[]): number[] =>
  records.map(({ transaction }) => transaction.header.zxid);

export const stat: Stat = {
  czxid: 5,
  mzxid: 6,
  pzxid: 7,
  ctime: 1,
  mtime: 2,
  version: 0,
  cversion: 0,
  aversion: 0,
  ephemeralOwner: "0x0",
  dataLength: 0,
  numChildren: 0,
};

export const small: Snapshot = {
  sessions: new Map([["0x1000012ab340000", 4000]]),
  nodes: [
    { path: "", data: "", stat: { ...stat, czxid: 0, mzxid: 0, pzxid: 5 } },
    { path: "/a", data: "hé", stat },
    { path: "/a/b", data: null, stat },
  ],
  digest: { zxid: 7, version: 2, value: "0xabc" },
};

export function snappyStream(blocks: readonly Buffer[]): Buffer {
  const length = (block: Buffer): Buffer => {
    const bytes = Buffer.alloc(4);
    bytes.writeInt32BE(block.length);
    return bytes;
  };
  return Buffer.concat([
    Buffer.from([0x82, 0x53, 0x4e, 0x41, 0x50, 0x50, 0x59, 0, 0, 0, 0, 1, 0, 0, 0, 1]),
    ...blocks.flatMap((block) => [length(block), block]),
  ]);
}
