/*
 * Who owns the other end of a TCP connection within this machine. TCP has no SO_PEERCRED, so that end is
 * looked up in the kernel's table of sockets, as identd does (RFC 1413).
 */
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { readFile } from "node:fs/promises";
import { type Socket, SocketAddress } from "node:net";
import { endianness } from "node:os";
import { promisify } from "node:util";
import { messageOf } from "../model/errors.ts";

/** The user who has created a socket, and on Linux its inode. Or why that cannot be known. */
export type SocketOwner = { readonly uid: number; readonly inode?: string } | { readonly unknown: string };

/** The sockets that a process holds open, by their `keyOf`. */
type OpenSockets = ReadonlyMap<string, SocketOwner>;

export interface SocketTable {
  read(): Promise<OpenSockets>;
  /** Why a connection may not be in it. */
  readonly ifMissing: string;
}

/** The kernel writes its table in pieces, and can skip a row if other sockets close in between. */
const readsMax = 3;
const lsofMsMax = 10_000;

/** The table of Linux. It has the sockets of all users. */
export const procTable: SocketTable = { read: shared(readProc), ifMissing: "it has closed already" };

/** For other systems, such as macOS. */
export const lsofTable: SocketTable = {
  read: shared(readLsof),
  ifMissing: "lsof does not list it among your connections",
};

/** The owner of the other end of an accepted connection. Never rejects. */
export async function ownerOfPeer(
  socket: Socket,
  table: SocketTable = existsSync("/proc/net/tcp") ? procTable : lsofTable,
): Promise<SocketOwner> {
  const { remoteAddress, remotePort, localAddress, localPort } = socket;
  const closed = { unknown: procTable.ifMissing };
  if (remoteAddress === undefined || localAddress === undefined) return closed;
  try {
    const key = keyOf(endOf(remoteAddress, remotePort!), endOf(localAddress, localPort!));
    for (let reads = 0; reads < readsMax; reads++) {
      const owner = (await table.read()).get(key);
      // After a reset, somebody else's new connection can have the same addresses.
      if (owner !== undefined) return (await isReset(socket)) ? closed : owner;
    }
    return { unknown: table.ifMissing };
  } catch (error) {
    return { unknown: messageOf(error) };
  }
}

/** False if that cannot be known. */
export async function isFromThisUser(socket: Socket): Promise<boolean> {
  const owner = await ownerOfPeer(socket);
  return "uid" in owner && owner.uid === process.geteuid!();
}

/** An empty write sends nothing, but fails after a reset. */
function isReset(socket: Socket): Promise<boolean> {
  return new Promise((resolve) => socket.write("", (error) => resolve(error instanceof Error)));
}

function keyOf(ownEnd: string, otherEnd: string): string {
  return `${ownEnd} ${otherEnd}`;
}

/** One spelling for each address. Java reaches 127.0.0.1 through an IPv6 socket, as ::ffff:127.0.0.1. */
function endOf(host: string, port: number): string {
  const { address } = new SocketAddress({ address: host, family: host.includes(":") ? "ipv6" : "ipv4" });
  return `${address.replace(/^::ffff:(?=\d+\.)/, "")}:${port}`;
}

/** Reads one at a time, however many connect. Each caller gets a reading that began after its call. */
function shared(read: () => Promise<OpenSockets>): () => Promise<OpenSockets> {
  let last: Promise<unknown> = Promise.resolve();
  let next: Promise<OpenSockets> | undefined;
  return () => {
    next ??= last.then(() => {
      next = undefined;
      return read();
    });
    last = next.catch(() => {});
    return next;
  };
}

/** ESTABLISHED, and FIN_WAIT1 and FIN_WAIT2 for a client that has ended its stream but still reads. */
const connectedStates = ["01", "04", "05"];

/** The format is in Documentation/networking/proc_net_tcp.rst of Linux. */
async function readProc(): Promise<OpenSockets> {
  const files = ["/proc/net/tcp", "/proc/net/tcp6"].filter((file) => existsSync(file));
  const tables = await Promise.all(files.map((file) => readFile(file, "latin1")));
  const sockets = new Map<string, SocketOwner>();
  for (const row of tables.join("").split("\n")) {
    const [, ownEnd = "", otherEnd = "", state = "", , , , uid, , inode = "0"] = row.trim().split(/ +/);
    // A closed socket stays in the table for a while. It has no inode, and seems to belong to root.
    if (connectedStates.includes(state) && inode !== "0")
      sockets.set(keyOf(procEnd(ownEnd), procEnd(otherEnd)), { uid: Number(uid), inode });
  }
  return sockets;
}

/** "0100007F:0885" is 127.0.0.1:2181. The address has words of 32 bits in the machine's byte order. */
function procEnd(text: string): string {
  const [address = "", port = ""] = text.split(":");
  const bytes = Buffer.from(address, "hex");
  if (endianness() === "LE") bytes.swap32();
  const host = bytes.length === 4 ? bytes.join(".") : bytes.toString("hex").match(/.{4}/g)!.join(":");
  return endOf(host, Number.parseInt(port, 16));
}

/** Only our own user's, because lsof shows an ordinary user no others. */
async function readLsof(): Promise<OpenSockets> {
  const uid = process.geteuid!();
  const words = ["-n", "-P", "-w", "-a", "-u", String(uid), "-iTCP", "-sTCP:^SYN_SENT", "-Fn"];
  const { stdout } = await promisify(execFile)("lsof", words, { timeout: lsofMsMax, maxBuffer: Infinity });
  // "n127.0.0.1:50000->127.0.0.1:2181", or "n[::1]:50000->[::1]:2181".
  const rows = stdout.matchAll(/^n\[?([\da-f.:]+)\]?:(\d+)->\[?([\da-f.:]+)\]?:(\d+)$/gm);
  return new Map(
    rows.map(([, ownHost, ownPort, host, port]) => [
      keyOf(endOf(ownHost!, Number(ownPort)), endOf(host!, Number(port))),
      { uid },
    ]),
  );
}
