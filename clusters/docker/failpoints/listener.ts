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
      this.#handleRequest(bytes.toString("utf8", lengthBytes), socket);
    };
    // A server may be killed while its thread waits.
    socket.on("data", read).on("error", () => {});
  }

  /** A request is the line "THREAD SERVER SITE", followed by the call stack. */
  #handleRequest(request: string, socket: Socket): void {
    const [header = ""] = request.split("\n", 1);
    const [thread, server = "", siteIndex] = header.split(" ");
    const site = this.#sites[Number(siteIndex)];
    if (site === undefined || !this.#servers.includes(server)) {
      socket.destroy();
      return;
    }
    let isRecalled = false;
    const recall = (): void => {
      isRecalled = true;
    };
    const release = (failure?: DiskFailure): void => {
      // The reply has two bytes: which disk failure to inject, and whether to stop here again.
      if (socket.writable) socket.end(Buffer.of(failures.indexOf(failure), Number(isRecalled)));
    };
    if (this.onHit === undefined) release();
    else this.onHit({ server, thread: Number(thread), site, stack: framesIn(request), recall, release });
  }
}

/** Without repeats, so that the depth of a recursion makes no new call stack. */
function framesIn(request: string): readonly string[] {
  // "org.apache.zookeeper.server.DataTree.createNode(DataTree.java:42)" becomes "DataTree.createNode:42".
  const frames = request.matchAll(
    /^org\.apache\.zookeeper\.(?:[a-z]+\.)*([\w$]+\.[\w$<>]+)\([^:)\n]*(:\d+)?/gm,
  );
  return [...new Set([...frames].map(([, method, line = ""]) => `${method}${line}`))];
}
