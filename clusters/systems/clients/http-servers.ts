/** A refusal by a server. */
class HttpError extends Error {
  readonly status: number;

  constructor(status: number, text: string) {
    super(`HTTP status ${status}: ${text.trim().slice(0, 200)}`);
    this.status = status;
  }
}

export interface HttpResponse {
  readonly text: string;
  readonly headers: Headers;
}

/** Talks to one server until it stops answering, then moves to the next. */
export class HttpServers {
  readonly #servers: readonly string[];
  readonly #timeoutMs: number;
  #current: number;

  constructor(servers: readonly string[], first: number, timeoutMs: number) {
    this.#servers = servers;
    this.#current = first;
    this.#timeoutMs = timeoutMs;
  }

  /** Sends a request once. Rejects if it is refused or times out; its outcome is then unknown. */
  async request(path: string, request: RequestInit = {}): Promise<HttpResponse> {
    const server = this.#servers[this.#current % this.#servers.length];
    try {
      const signal = AbortSignal.timeout(this.#timeoutMs);
      const response = await fetch(`http://${server}${path}`, { ...request, signal });
      const text = await response.text();
      if (!response.ok) throw new HttpError(response.status, text);
      return { text, headers: response.headers };
    } catch (error) {
      // A status below 500 is about the request. The server works, so the client stays with it.
      if (!(error instanceof HttpError) || error.status >= 500) this.#current++;
      throw error;
    }
  }
}

/** The response to a request; undefined if the server says that there is no such thing. */
export async function ifFound<Reply>(request: Promise<Reply>): Promise<Reply | undefined> {
  try {
    return await request;
  } catch (error) {
    if (error instanceof HttpError && error.status === 404) return undefined;
    throw error;
  }
}
