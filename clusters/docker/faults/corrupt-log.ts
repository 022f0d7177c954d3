import { OperationError } from "../../../model/index.ts";
import { refuseDamage, refuseDamageBySize, refuseSharedDisk } from "../../disk-rules.ts";
import type { LogDamage } from "../../../model/fault.ts";
import type { ServerName } from "../../../model/server-names.ts";
import { bufferSource, readLog, zxidOfLog } from "../../protocol/index.ts";
import type { DockerServer } from "../server/docker-server.ts";
import { type DockerEnsemble, type FaultEntry } from "./effect.ts";
import { restart, startDead } from "./repair.ts";

/**
 * How long a server may take to serve with its damaged log, or to exit. One that exits only after the undo
 * stays dead, and is blamed. A busy machine needs more than 20 s.
 */
const readingMsMax = 120_000;

/** The original files of each server. */
const copies = new WeakMap<DockerServer, Readonly<Record<string, Buffer>>>();

export const corruptLog: FaultEntry = {
  how: "the log's file is changed while its server is stopped",
  mechanisms: [],
  whyUnsupported: ({ voters }) => refuseDamageBySize(voters),

  async refuse(fault, ensemble) {
    if (fault.kind !== "corrupt-log") return undefined;
    return (
      refuseDamage(fault, ensemble.voters, ensemble.inForce(), await ensemble.roles()) ??
      refuseSharedDisk(fault, ensemble.unfinished())
    );
  },

  async inject(fault, ensemble) {
    if (fault.kind !== "corrupt-log") return;
    for (const server of fault.servers) {
      await restart(server, ensemble, { whileDown: (member) => damageLog(member, fault.damage, ensemble) });
    }
    for (const server of fault.servers) await ensemble.awaitServing(server, readingMsMax);
  },

  /**
   * Does not touch a server that is running with its damaged log. A server that has exited gets its old log
   * back.
   */
  async revert(fault, ensemble) {
    for (const server of "servers" in fault ? fault.servers : []) {
      await ensemble.inTurn(() => repairLog(server, ensemble));
    }
  },
};

async function damageLog(member: DockerServer, damage: LogDamage, { disks }: DockerEnsemble): Promise<void> {
  const logs = await member.files.readData(member.logFolder, (name) => zxidOfLog(name) !== undefined);
  const newestFirst = Object.keys(logs).toSorted((a, b) => zxidOfLog(b)! - zxidOfLog(a)!);
  for (const name of newestFirst) {
    const damaged = damagedLog(logs[name]!, damage);
    if (damaged === undefined) continue;
    copies.set(member, { [name]: logs[name]! });
    await member.files.write({ [name]: damaged });
    await disks?.flush(member.name);
    return;
  }
  throw new OperationError("fault", `${member.name} has logged nothing yet`, "let the workload write first");
}

async function repairLog(server: ServerName, ensemble: DockerEnsemble): Promise<void> {
  const member = ensemble.member(server);
  const copy = copies.get(member);
  copies.delete(member);
  if ((await member.state()).running) return;
  if (copy !== undefined) await member.files.write(copy);
  await ensemble.disks?.flush(server);
  await startDead(member, ensemble);
}

/**
 * Truncates a log in the middle of its last record, or flips one bit in the middle record; undefined if there
 * are no records.
 */
export function damagedLog(log: Buffer, damage: LogDamage): Buffer | undefined {
  const offsets = recordOffsets(log);
  const last = offsets.at(-1);
  if (last === undefined) return undefined;
  if (damage === "torn") return log.subarray(0, last + Math.ceil(recordBytes(log, last) / 2));
  const damaged = Buffer.from(log);
  const middle = offsets[Math.floor(offsets.length / 2)]!;
  const at = middle + recordHeaderBytes + Math.floor(payloadBytes(log, middle) / 2);
  damaged[at] = damaged[at]! ^ 1;
  return damaged;
}

/** A record has a checksum of 8 bytes, a length of 4, the payload, and an end mark of one byte. */
const recordHeaderBytes = 12;

function payloadBytes(log: Buffer, offset: number): number {
  return log.readInt32BE(offset + 8);
}

function recordBytes(log: Buffer, offset: number): number {
  return recordHeaderBytes + payloadBytes(log, offset) + 1;
}

function recordOffsets(log: Buffer): readonly number[] {
  const offsets: number[] = [];
  for (const { offset } of readLog(bufferSource(log))) offsets.push(offset);
  return offsets;
}
