/*
 * Who may see what `zabcheck serve` shows. Every address begins with a secret token. A cookie would not do:
 * browsers send it to all ports of a host, and so to the servers of other users.
 */
import { createHmac, hash, randomBytes, timingSafeEqual } from "node:crypto";
import type { IncomingMessage, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { tokenStorageKey } from "../page/common/data.ts";
import { markup, trusted } from "../text/html.ts";

const tokenLength = 48;
/** The first segment of a path, if it looks like a token, and the rest. */
const pathParts = new RegExp(`^(?:/([0-9a-f]{${tokenLength}})(?=/|$))?(.*)`, "s");

/** Says whether a connection comes from the user who started the server. */
export type UserCheck = (socket: Socket) => Promise<boolean>;

/** The secrets of one server. They end with it, so another server that takes its port learns nothing useful. */
export class Access {
  readonly token: string = newToken();
  readonly #tickets = new Map<string, UserCheck>();

  /** Stands for the token once, and only for a connection that passes the check. So others may see it. */
  newTicket(isUser: UserCheck): string {
    const ticket = newToken();
    this.#tickets.set(ticket, isUser);
    return ticket;
  }

  /** Returns the request's path without its token. Otherwise it responds, with a refusal or a redirect. */
  async admit(request: IncomingMessage, response: ServerResponse): Promise<string | undefined> {
    const [, given = "", path = ""] = pathParts.exec(request.url!.split("?", 1)[0]!)!;
    const wanted = isStoredPage(path) ? this.#tokenOfPage(path) : this.token;
    if (isEqual(given, wanted) && path !== "") return path;

    if (isEqual(given, this.token)) redirect(response, `/${wanted}${path || "/"}`);
    else if (await this.#redeem(given, request.socket)) redirect(response, `/${this.token}/`);
    else refuse(request, response);
    return undefined;
  }

  #tokenOfPage(path: string): string {
    return createHmac("sha256", this.token).update(path).digest("hex").slice(0, tokenLength);
  }

  async #redeem(ticket: string, socket: Socket): Promise<boolean> {
    return (await this.#tickets.get(ticket)?.(socket)) === true && this.#tickets.delete(ticket);
  }
}

/**
 * Only under such a path may a stored file run as a page. It is anybody's script, and can read its own
 * address, so it gets a token that opens nothing else.
 */
export function isStoredPage(path: string): boolean {
  return path.endsWith(".html");
}

function newToken(): string {
  return randomBytes(tokenLength / 2).toString("hex");
}

function isEqual(given: string, secret: string): boolean {
  return given.length === secret.length && timingSafeEqual(Buffer.from(given), Buffer.from(secret));
}

/** A browser keeps the part after "#". */
function redirect(response: ServerResponse, location: string): void {
  response.writeHead(302, { location }).end();
}

const advice = "Open the whole address that zabcheck serve has printed. Its token is new at each start.";

/** Continues with the token that the page has stored (`page/common/token.ts`), as soon as there is a valid one. */
const retryScript = `
async function retry() {
  const root = "/" + localStorage.getItem("${tokenStorageKey}");
  const [, , path] = ${String(pathParts)}.exec(location.pathname);
  if ((await fetch(root + "/", { method: "HEAD" })).ok) location.replace(root + path + location.hash);
  else document.body.hidden = false;
}
document.body.hidden = true;
retry().catch(() => (document.body.hidden = false));
addEventListener("storage", retry);
`;

const refusalPolicy = [
  "default-src 'none'",
  `script-src 'sha256-${hash("sha256", retryScript, "base64")}'`,
  "connect-src 'self'",
  "img-src data:",
  "frame-ancestors 'none'",
].join("; ");

const refusalDocument = markup`<!doctype html>
<html lang="en">
<head>
<meta name="color-scheme" content="light dark" />
<link rel="icon" href="data:," />
<title>zabcheck</title>
</head>
<body>
<h1>These results are private</h1>
<p>${advice}</p>
<script>${trusted(retryScript)}</script>
</body>
</html>
`.text;

function refuse({ headers }: IncomingMessage, response: ServerResponse): void {
  const isBrowser = headers.accept?.includes("text/html") === true;
  response.writeHead(403, {
    "content-type": `${isBrowser ? "text/html" : "text/plain"}; charset=utf-8`,
    "content-security-policy": refusalPolicy,
  });
  response.end(isBrowser ? refusalDocument : `${advice}\n`);
}
