import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { InputError, OperationError } from "../../../model/index.ts";
import type { RequestedFaults } from "../../schedules/requested-faults.ts";

export interface ControlServer {
  /** "http://127.0.0.1:2180/" */
  readonly url: string;
  close(): Promise<void>;
}

const bodyBytesMax = 64 * 1024;

/**
 * Serves faults on the loopback interface: GET /faults shows what is in force, POST takes steps, and DELETE
 * undoes everything. Throws the error of `listen` if the port cannot be used.
 */
export async function serveControl(faults: RequestedFaults, port: number): Promise<ControlServer> {
  const server = createServer((request, response) => {
    respond(faults, request, response).catch((error: unknown) => {
      if (error instanceof InputError) sendError(response, 400, error);
      else if (error instanceof OperationError) sendError(response, 409, error);
      else sendError(response, 500, new OperationError("internal", String(error), "please report it"));
    });
  });
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(port, "127.0.0.1", resolve);
  });
  return {
    url: `http://127.0.0.1:${(server.address() as AddressInfo).port}/`,
    async close() {
      await new Promise((resolve) => {
        server.close(resolve);
        server.closeAllConnections();
      });
    },
  };
}

async function respond(
  faults: RequestedFaults,
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  // Requests from web pages have an origin, or name another host that resolves to this one. They must not
  // break anything.
  const isLocal = /^(127\.0\.0\.1|localhost):\d+$/.test(request.headers.host ?? "");
  if (!isLocal || request.headers.origin !== undefined) {
    return sendError(
      response,
      403,
      new InputError("this server refuses requests from browsers", "use curl or your test"),
    );
  }
  if (request.url !== "/faults") {
    return sendError(response, 404, new InputError(`there is no ${request.url}`, "there is /faults"));
  }
  switch (request.method) {
    case "GET":
      break;
    case "POST":
      await faults.performSteps(parseSteps(await readBody(request)));
      break;
    case "DELETE":
      await faults.heal();
      break;
    default:
      return sendError(response, 405, new InputError(`no ${request.method} here`, "use GET, POST or DELETE"));
  }
  response.writeHead(200, { "content-type": "application/json" });
  response.end(`${JSON.stringify(await faults.state())}\n`);
}

async function readBody(request: IncomingMessage): Promise<string> {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > bodyBytesMax) throw new InputError(`more than ${bodyBytesMax} bytes`, "send fewer steps");
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
}

/** A JSON list of steps, or one step on each line. */
function parseSteps(body: string): readonly string[] {
  if (!body.trimStart().startsWith("[")) return body.split("\n").filter((line) => line.trim() !== "");
  let steps: unknown;
  try {
    steps = JSON.parse(body);
  } catch (error) {
    throw new InputError(
      "the body is not valid JSON",
      'send steps such as ["kill leader", "wait 2s", "heal"]',
      error,
    );
  }
  if (Array.isArray(steps) && steps.every((step) => typeof step === "string")) return steps;
  throw new InputError(
    "the body is not a list of strings",
    'send steps such as ["kill leader", "wait 2s", "heal"]',
  );
}

function sendError(
  response: ServerResponse,
  status: number,
  { message, hint }: InputError | OperationError,
): void {
  response.writeHead(status, { "content-type": "text/plain; charset=utf-8" });
  response.end(`${message}${hint === "" ? "" : ` (${hint})`}\n`);
}
