import { once } from "node:events";
import { type AddressInfo, type Socket, createServer } from "node:net";
import type { DiskFailure, ServerName } from "../../../model/index.ts";
import type { FailpointHit, FailpointSite } from "../../failpoints.ts";
import { loopback } from "../../tunnel/multiplexer.ts";
import { failures } from "./rules.ts";

/** A request begins with its length in two bytes. */
const lengthBytes = 2;

/** Takes the connections of threads that have reached a failpoint (see rules.ts). */
export class FailpointListener {
  onHit: ((hit: FailpointHit) => void) | undefined;
  readonly #sites: readonly FailpointSite[];
  readonly #servers: readonly ServerName[];
  readonly #server = createServer((socket) => this.#accept(socket));

  constructor(sites: readonly FailpointSite[], servers: readonly ServerName[]) {
    this.#sites = sites;
    this.#servers = servers;
  }

  /** Listens on the loopback, and returns the port. */
  async open(): Promise<number> {
    await once(this.#server.listen(0, loopback), "listening");
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    this.#server.close();
  }

  #accept(socket: Socket): void {
    let bytes = Buffer.alloc(0);
    const read = (chunk: Buffer): void => {
      bytes = Buffer.concat([bytes, chunk]);
      if (bytes.length < lengthBytes || bytes.length < lengthBytes + bytes.readUInt16BE()) return;
      socket.off("data", read);
      this.#take(bytes.toString("utf8", lengthBytes), socket);
    };
    // A server may be killed while its thread waits.
    socket.on("data", read).on("error", () => {});
  }

  #take(request: string, socket: Socket): void {
    const [header = ""] = request.split("\n", 1);
    const [thread, server = "", number] = header.split(" ");
    const site = this.#sites[Number(number)];
    if (site === undefined || !this.#servers.includes(server)) return void socket.destroy();
    let isRecalled = false;
    const recall = (): void => void (isRecalled = true);
    const release = (failure?: DiskFailure): void => {
      if (socket.writable) socket.end(Buffer.of(failures.indexOf(failure), Number(isRecalled)));
    };
    if (this.onHit === undefined) release();
    else this.onHit({ server, thread: Number(thread), site, stack: framesIn(request), recall, release });
  }
}

/** Without repeats, so that the depth of a recursion makes no new call stack. */
function framesIn(request: string): readonly string[] {
  const frames = request.matchAll(
    /^org\.apache\.zookeeper\.(?:[a-z]+\.)*([\w$]+\.[\w$<>]+)\([^:)\n]*(:\d+)?/gm,
  );
  return [...new Set([...frames].map(([, method, line = ""]) => `${method}${line}`))];
}
