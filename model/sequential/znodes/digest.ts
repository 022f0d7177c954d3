import { isUtf8 } from "node:buffer";
import { crc32 } from "node:zlib";
import type { PersistedZnode } from "./znode.ts";

/*
 * What depends on the exact bytes of a znode: its digest, and the length of its data. The tree keeps data as
 * text, so this file also converts between that text and the bytes (`dataText`, `dataBytes`).
 */

/** The version of the digest that `nodeDigest` computes (DigestCalculator.DIGEST_VERSION, 3.6 and later). */
export const digestVersion = 2;

/**
 * The persisted Stat as DigestCalculator lays it out: five longs, three ints and the owner. Each call of
 * `nodeDigest` overwrites all 60 bytes.
 */
const fields = new DataView(new ArrayBuffer(60));
const fieldBytes = new Uint8Array(fields.buffer);

/**
 * A node's share of ZooKeeper's tree digest: CRC-32 of path, data and the persisted Stat; 0 below /zookeeper.
 * The digest of a tree is the sum over its nodes (DigestCalculator, NodeHashMapImpl), as transactions carry
 * it from 3.6 on.
 */
export function nodeDigest(path: string, node: PersistedZnode): number {
  if (path.startsWith("/zookeeper/")) return 0;
  setLong(0, node.czxid);
  setLong(8, node.mzxid);
  setLong(16, node.pzxid);
  setLong(24, node.ctime);
  setLong(32, node.mtime);
  fields.setInt32(40, node.version);
  // A server stores the count of creates as the cversion. The cversion that clients see is another number.
  fields.setInt32(44, node.creates);
  fields.setInt32(48, node.aversion);
  fields.setBigUint64(52, BigInt(node.ephemeralOwner));
  // DataTree keeps the root under the empty path.
  let crc = crc32(path === "/" ? "" : path);
  if (node.data !== null) crc = crc32(dataBytes(node.data), crc);
  return crc32(fieldBytes, crc);
}

const binaryPrefix = "base64,";

/**
 * Data as this project shows it: UTF-8 unchanged, and other bytes as "base64,...". Text that looks like the
 * latter is encoded too, so that different data never looks the same.
 */
export function dataText(bytes: Buffer): string {
  return plainText(bytes) ?? `${binaryPrefix}${bytes.toString("base64")}`;
}

/** The data behind the text; the text itself unless `dataText` made it from other bytes. */
export function dataBytes(text: string): string | Uint8Array {
  if (!text.startsWith(binaryPrefix)) return text;
  const bytes = decodeBase64(text.slice(binaryPrefix.length));
  const wasEncoded = bytes !== undefined && plainText(bytes) === undefined;
  return wasEncoded ? bytes : text;
}

/** With `ignoreBOM`, a byte order mark stays in the text. */
const utf8 = new TextDecoder("utf-8", { ignoreBOM: true });

/**
 * Returns the bytes as text, or undefined if they must be shown in base64. For example, the byte 0xff is
 * shown as "base64,/w==", so that very text must be encoded too. "base64,YQ==" can stay, because "a" is never
 * encoded.
 *
 * This function and `dataBytes` call each other. That ends, because each round decodes to fewer bytes.
 */
function plainText(bytes: Uint8Array): string | undefined {
  if (!isUtf8(bytes)) return undefined;
  const text = utf8.decode(bytes);
  const looksEncoded = typeof dataBytes(text) !== "string";
  return looksEncoded ? undefined : text;
}

/** Accepts only canonical base64. The pages run this too, and a browser has no `Buffer`. */
function decodeBase64(base64: string): Uint8Array | undefined {
  let binary: string;
  try {
    binary = atob(base64);
  } catch {
    return undefined;
  }
  if (btoa(binary) !== base64) return undefined;

  const bytes = new Uint8Array(binary.length);
  for (let i = 0; i < bytes.length; i++) bytes[i] = binary.charCodeAt(i);
  return bytes;
}

/** Writes a big-endian 64-bit integer as two halves. `>>> 0` keeps the low 32 bits. */
function setLong(offset: number, value: number): void {
  fields.setInt32(offset, Math.floor(value / 2 ** 32));
  fields.setUint32(offset + 4, value >>> 0);
}

/** The number of bytes of a znode's data (see `dataText`): for text, its length in UTF-8. 0 for null. */
export function byteLength(text: string | null): number {
  if (text === null) return 0;
  const data = dataBytes(text);
  if (typeof data !== "string") return data.length;
  return utf8Length(data);
}

/** Like `Buffer.byteLength`. The pages run this too, and a browser has no `Buffer`. */
function utf8Length(text: string): number {
  let bytes = 0;
  for (let i = 0; i < text.length; i++) {
    const unit = text.charCodeAt(i);
    if (unit < 0x80) bytes += 1;
    else if (unit < 0x800) bytes += 2;
    else if (isHighSurrogate(unit) && isLowSurrogate(text.charCodeAt(i + 1))) {
      // These two units are one character.
      bytes += 4;
      i++;
    } else {
      // This includes a lone surrogate, which is encoded as U+FFFD.
      bytes += 3;
    }
  }
  return bytes;
}

function isHighSurrogate(unit: number): boolean {
  return unit >= 0xd800 && unit < 0xdc00;
}

function isLowSurrogate(unit: number): boolean {
  return unit >= 0xdc00 && unit < 0xe000;
}
