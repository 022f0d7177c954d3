import { once } from "node:events";
import { type IncomingMessage, get } from "node:http";
import { get as getSecurely } from "node:https";
import type { FourLetterOptions, FourLetterReply } from "../../../clusters/index.ts";
import { messageOf } from "../../../model/index.ts";

const responseBytesMax = 1024 * 1024;

/** Asks for a command below the path `base`. The time limit lasts until the last byte. Never throws. */
export async function askAdminServer(
  base: string,
  command: string,
  { host, port, tls, timeoutMs }: FourLetterOptions & { readonly timeoutMs: number },
): Promise<FourLetterReply> {
  const signal = AbortSignal.timeout(Math.ceil(timeoutMs));
  const failure = (reason: string): FourLetterReply => ({ answered: false, reason });
  // Node's shared agent would keep the connection open, and may use a proxy.
  const options = { ...tls, host, port, path: `${base}/${command}`, agent: false, signal };
  const request = (tls === undefined ? get : getSecurely)(options).on("error", () => {});
  try {
    const [response] = (await once(request, "response")) as [IncomingMessage];
    const { httpVersion, statusCode, statusMessage } = response;
    if (statusCode !== 200) return failure(`HTTP/${httpVersion} ${statusCode} ${statusMessage}`.slice(0, 80));
    const chunks: Buffer[] = [];
    let bytes = 0;
    for await (const chunk of response as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (bytes > responseBytesMax)
        return failure(`the response to ${command} is longer than ${responseBytesMax} bytes`);
      chunks.push(chunk);
    }
    // A body without a length ends with its connection, so the time limit looks like its end.
    signal.throwIfAborted();
    return { answered: true, text: Buffer.concat(chunks).toString().trim() };
  } catch (error) {
    return failure(
      signal.aborted ? `no full response to ${command} within ${timeoutMs} ms` : messageOf(error),
    );
  } finally {
    request.destroy();
  }
}
