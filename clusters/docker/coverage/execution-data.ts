/*
 * JaCoCo's format of execution data, in files and on its agent's port. It is a sequence of blocks, each with
 * its type in the first byte. A *probe* is one bit that says whether a piece of a class has run. The format
 * is that of org.jacoco.core.data.ExecutionDataWriter.
 */

const blockTypes = { header: 0x01, session: 0x10, probes: 0x11, commandDone: 0x20, dump: 0x40 };

/** A magic number, and the format's version. Each file, and each side of a connection, begins with it. */
export const header: Buffer = Buffer.from([blockTypes.header, 0xc0, 0xc0, 0x10, 0x07]);

/** Asks the agent for its probes. A reset would lose those that are set meanwhile, so it asks for none. */
export const dumpCommand: Buffer = Buffer.from([blockTypes.dump, 1, 0]);

interface Block {
  readonly bytes: Buffer;
  /** Where its probes begin. Before them are the class's checksum and name, and their number. */
  readonly probesAt: number;
}

/** The complete blocks at the beginning of these bytes. A torn or unknown block ends them. */
export function splitBlocks(bytes: Buffer): { readonly blocks: readonly Block[]; readonly rest: Buffer } {
  const blocks: Block[] = [];
  let rest = bytes;
  for (let block = firstBlock(rest); block !== undefined; block = firstBlock(rest)) {
    blocks.push(block);
    rest = rest.subarray(block.bytes.length);
  }
  return { blocks, rest };
}

function firstBlock(bytes: Buffer): Block | undefined {
  const block = (probesAt: number, probes = 0): Block | undefined => {
    const length = probesAt + Math.ceil(probes / 8);
    return length <= bytes.length ? { bytes: bytes.subarray(0, length), probesAt } : undefined;
  };
  const afterString = (at: number): number => at + 2 + (bytes[at] ?? 0) * 256 + (bytes[at + 1] ?? 0);
  const longBytes = 8;
  if (bytes[0] === blockTypes.header) return block(header.length);
  if (bytes[0] === blockTypes.commandDone) return block(1);
  if (bytes[0] === blockTypes.session) return block(afterString(1) + 2 * longBytes);
  if (bytes[0] !== blockTypes.probes) return undefined;

  // The number of probes has seven bits in each byte, the lowest first.
  const countAt = afterString(1 + longBytes);
  const countBytes = bytes.subarray(countAt, countAt + 4);
  const last = countBytes.findIndex((byte) => byte < 0x80);
  if (last === -1) return undefined;
  const count = countBytes.subarray(0, last + 1).reduceRight((sum, byte) => sum * 0x80 + (byte % 0x80), 0);
  return block(countAt + last + 1, count);
}

/** True for the block with which the agent ends its answer. */
export function endsDump({ bytes }: Block): boolean {
  return bytes[0] === blockTypes.commandDone;
}

/** The sum of the probes of any number of processes. */
export class ExecutionData {
  readonly #blocksByClass = new Map<string, Buffer>();

  /** Adds a block. Returns true if it has a probe that was not set before. */
  addBlock({ bytes, probesAt }: Block): boolean {
    if (bytes[0] !== blockTypes.probes) return false;
    const key = bytes.toString("latin1", 0, probesAt);
    const sum = this.#blocksByClass.get(key) ?? Buffer.from(bytes).fill(0, probesAt);
    this.#blocksByClass.set(key, sum);
    const isNews = bytes.some((byte, at) => (byte & ~sum[at]!) !== 0);
    if (isNews) for (const [at, byte] of bytes.entries()) sum[at]! |= byte;
    return isNews;
  }

  /** Adds the content of a file, up to where a kill may have torn it. */
  add(file: Buffer): void {
    for (const block of splitBlocks(file).blocks) this.addBlock(block);
  }

  /** Those of these methods that have set one of their probes. */
  executed<Method extends { readonly classId: bigint; readonly probes: readonly number[] }>(
    methods: readonly Method[],
  ): readonly Method[] {
    const probesById = new Map(
      [...this.#blocksByClass].map(([head, block]) => [block.readBigInt64BE(1), block.subarray(head.length)]),
    );
    return methods.filter(({ classId, probes }) => {
      const bits = probesById.get(classId);
      return (
        bits !== undefined && probes.some((probe) => ((bits[probe >> 3] ?? 0) & (1 << (probe % 8))) !== 0)
      );
    });
  }

  /** As a file that JaCoCo reads. */
  toFile(): Buffer {
    return Buffer.concat([header, ...this.#blocksByClass.values()]);
  }
}
