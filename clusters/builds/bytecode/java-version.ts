import { inflateRawSync } from "node:zlib";

/** A class file of Java N has the major version N + 44. */
const majorOfJava0 = 44;

/** The JVM loads these only if it is new enough, or not at all. */
const optionalClass = /^META-INF\/|(^|\/)module-info\.class$/;

/** The oldest Java that loads all classes of a jar; 0 if it has none. Throws if it is not a valid zip file. */
export function javaNeededBy(jar: Buffer): number {
  let java = 0;
  for (const { name, read } of zipEntries(jar))
    if (name.endsWith(".class") && !optionalClass.test(name))
      java = Math.max(java, read().readUInt16BE(6) - majorOfJava0);
  return java;
}

/** Follows the central directory (APPNOTE.TXT, 4.3). Node's own reader is experimental, and warns of that. */
function* zipEntries(zip: Buffer): Generator<{ readonly name: string; readonly read: () => Buffer }> {
  const end = zip.lastIndexOf("PK\x05\x06");
  if (end === -1) throw new Error("it has no directory of entries");
  for (let at = zip.readUInt32LE(end + 16); zip.toString("latin1", at, at + 4) === "PK\x01\x02";) {
    const isDeflated = zip.readUInt16LE(at + 10) === 8;
    const bytes = zip.readUInt32LE(at + 20);
    const nameBytes = zip.readUInt16LE(at + 28);
    const header = zip.readUInt32LE(at + 42);
    const read = (): Buffer => {
      const start = header + 30 + zip.readUInt16LE(header + 26) + zip.readUInt16LE(header + 28);
      const stored = zip.subarray(start, start + bytes);
      return isDeflated ? inflateRawSync(stored, { maxOutputLength: 2 ** 26 }) : stored;
    };
    yield { name: zip.toString("utf8", at + 46, at + 46 + nameBytes), read };
    at += 46 + nameBytes + zip.readUInt16LE(at + 30) + zip.readUInt16LE(at + 32);
  }
}
