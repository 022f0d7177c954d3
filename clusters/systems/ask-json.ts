/** A slow server answers within this time. */
const timeoutMs = 1_000;

/** Asks a server for JSON; undefined if it does not answer or refuses. */
export async function askJson<Reply>(url: string, request: RequestInit = {}): Promise<Reply | undefined> {
  try {
    const response = await fetch(url, { ...request, signal: AbortSignal.timeout(timeoutMs) });
    return response.ok ? ((await response.json()) as Reply) : undefined;
  } catch {
    return undefined;
  }
}
