import { hash } from "node:crypto";
import { createReadStream, fstatSync, openSync, closeSync, constants } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { messageOf } from "../../model/errors.ts";
import { addresses } from "../page/common/data.ts";
import { Access, type UserCheck, isStoredPage } from "./access.ts";
import { readPageFiles, servedDocument, servedPolicy, type PageFiles } from "./page-files.ts";
import type { StoreReader } from "./store-reader.ts";

/** A running server. */
export interface PageServer {
  /** "http://127.0.0.1:4182/TOKEN/". Whoever knows it sees the results. */
  readonly url: string;
  /** An address that may show in `ps`. It leads to `url` once, for a connection that passes the check. */
  ticketUrl(isUser: UserCheck): string;
  close(): Promise<void>;
}

/**
 * Serves the page and the store on the loopback interface, to those who know its token. It serves only
 * requests that name it as their host, so another site cannot reach it through a name that resolves here.
 * Port 0 picks a free port. Throws the error from `listen` if the port is taken.
 */
export async function servePage(
  reader: StoreReader,
  { port = 0, page = readPageFiles() }: { readonly port?: number; readonly page?: PageFiles } = {},
): Promise<PageServer> {
  const access = new Access();
  const server = createServer((request, response) => {
    handleRequest({ reader, page, server, access }, request, response).catch((error: unknown) => {
      if (!response.headersSent) sendText(response, 500, messageOf(error));
      else response.destroy();
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, "127.0.0.1", resolve);
  });
  const origin = `http://127.0.0.1:${portOf(server)}`;
  return {
    url: `${origin}/${access.token}/`,
    ticketUrl: (isUser) => `${origin}/${access.newTicket(isUser)}/`,
    async close() {
      await new Promise((resolve) => {
        server.close(resolve);
        // `close` waits for open connections, such as that of a long download.
        server.closeAllConnections();
      });
    },
  };
}

interface Served {
  readonly reader: StoreReader;
  readonly page: PageFiles;
  readonly server: Server;
  readonly access: Access;
}

function portOf(server: Server): number {
  return (server.address() as AddressInfo).port;
}

/**
 * Checks the host, the method and the token, and responds to these addresses after the token:
 *
 *     /, /app.js, /app.css    the page
 *     /index.json             the list of entries
 *     /listing/<id>.json      one entry, and the names of its files
 *     /store/<id>/<path>      a file of an entry
 */
async function handleRequest(
  { reader, page, server, access }: Served,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  response.setHeader("x-content-type-options", "nosniff");
  response.setHeader("cross-origin-resource-policy", "same-origin");
  response.setHeader("referrer-policy", "no-referrer");
  response.setHeader("cache-control", "no-cache");

  const hosts = ["127.0.0.1", "localhost"].map((name) => `${name}:${portOf(server)}`);
  if (!hosts.includes(request.headers.host ?? "")) {
    return sendText(response, 421, `This server responds only to http://${hosts[0]}/.`);
  }
  if (request.method !== "GET" && request.method !== "HEAD")
    return sendText(response, 405, "Only GET is allowed.");

  const path = await access.admit(request, response);
  if (path === undefined) return;
  const segments = decodeSegments(path);
  if (segments === undefined) return sendText(response, 400, "Not a valid address.");
  const [first = "", ...rest] = segments;
  const name = rest.join("/");
  if (rest.length === 0) {
    switch (first) {
      case "":
        response.setHeader("content-security-policy", `${servedPolicy}; frame-ancestors 'none'`);
        return send(response, "text/html", servedDocument("served"));
      case "app.js":
        return send(response, "text/javascript", page.script);
      case "app.css":
        return send(response, "text/css", page.style);
      case addresses.index:
        return sendJson(response, reader.index());
    }
  }
  if (first === "listing" && name.endsWith(".json")) {
    const listing = reader.listing(name.slice(0, -".json".length));
    if (listing !== undefined) return sendJson(response, listing);
  }
  const file = first === "store" ? reader.file(name) : undefined;
  if (file === undefined) return sendText(response, 404, "There is nothing here.");
  sendFile(file, isStoredPage(path), request, response);
}

/** ["store", "a b"] for "/store/a%20b"; undefined if the path is not valid. `StoreReader` refuses "..". */
function decodeSegments(path: string): readonly string[] | undefined {
  try {
    // The path is split before it is decoded, so that "%2F" cannot add a level.
    const encoded = path.slice(1).split("/");
    const segments = encoded.map((segment) => decodeURIComponent(segment));
    return segments.some((segment) => segment.includes("/")) ? undefined : segments;
  } catch {
    return undefined;
  }
}

function sendText(response: ServerResponse, status: number, text: string): void {
  response.writeHead(status, { "content-type": "text/plain; charset=utf-8" }).end(`${text}\n`);
}

function send(response: ServerResponse, type: string, text: string): void {
  response.writeHead(200, { "content-type": `${type}; charset=utf-8` }).end(text);
}

/** A page polls the ETag, to learn of changes. */
function sendJson(response: ServerResponse, value: object): void {
  const text = JSON.stringify(value);
  response.setHeader("etag", `"${hash("sha256", text, "base64url")}"`);
  send(response, "application/json", text);
}

/**
 * Sends a file of the store, or its end from a position (`range: bytes=100-`). Files may contain anything, so
 * the browser shows them as text; a report may run its scripts, but without access to this server.
 */
function sendFile(path: string, isPage: boolean, request: IncomingMessage, response: ServerResponse): void {
  // `path` has no links left. O_NOFOLLOW refuses a file that has been replaced by a link since.
  const descriptor = openSync(path, constants.O_RDONLY | constants.O_NOFOLLOW);
  const { size } = fstatSync(descriptor);
  response.setHeader(
    "content-security-policy",
    isPage ? "sandbox allow-scripts allow-popups" : "default-src 'none'; sandbox",
  );
  response.setHeader("content-type", `${isPage ? "text/html" : "text/plain"}; charset=utf-8`);
  response.setHeader("accept-ranges", "bytes");

  // Any other form of range is ignored, and gets the whole file.
  const range = /^bytes=(\d{1,15})-$/.exec(request.headers.range ?? "");
  const isPart = range !== null;
  const start = isPart ? Number(range[1]) : 0;
  if (isPart && start >= size) {
    closeSync(descriptor);
    response.writeHead(416, { "content-range": `bytes */${size}` }).end();
    return;
  }
  if (isPart) response.setHeader("content-range", `bytes ${start}-${size - 1}/${size}`);
  response.writeHead(isPart ? 206 : 200, { "content-length": size - start });
  if (request.method === "HEAD" || size === start) {
    closeSync(descriptor);
    response.end();
    return;
  }
  // The file may grow meanwhile, so only the announced length is sent. With `fd`, the stream ignores its
  // path, and closes the descriptor at its end.
  const stream = createReadStream("", { fd: descriptor, start, end: size - 1, highWaterMark: 1 << 20 });
  stream.on("error", () => response.destroy());
  response.on("close", () => stream.destroy());
  stream.pipe(response);
}
