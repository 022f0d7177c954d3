import type { Event } from "../../../../model/history/index.ts";

const lineFeed = 10;

/** The HTTP statuses of a response to a range request. */
export const rangeStatus = { partialContent: 206, beyondTheEnd: 416 } as const;

/** A line is first sought in this many bytes, and then in ever more. */
const firstGuessBytes = 4096;

/**
 * Reads parts of a file by position. A server without range requests sends the whole file once. The browser
 * keeps it, on disk if it is large.
 */
export class FileParts {
  readonly #url: string;
  #whole: Promise<Blob> | undefined;

  constructor(url: string) {
    this.#url = url;
    if (url.startsWith("blob:")) this.#whole = fetch(url).then((response) => response.blob());
  }

  /** The bytes from a position on, at least this many if the file has them. */
  async read(from: number, bytesMin: number): Promise<Uint8Array> {
    if (this.#whole !== undefined) {
      const part = (await this.#whole).slice(from, from + bytesMin);
      return new Uint8Array(await part.arrayBuffer());
    }
    // zabcheck's server accepts only ranges without an end. The loop below cancels the download when it has
    // enough.
    const response = await fetch(this.#url, { headers: { range: `bytes=${from}-` }, cache: "no-cache" });
    if (response.status === rangeStatus.beyondTheEnd) return new Uint8Array();
    if (!response.ok) throw new Error(`The history cannot be read any more (${response.status}).`);
    if (response.status !== rangeStatus.partialContent) {
      // The server has ignored the range. The second call reads from `#whole`, so it does not recurse again.
      this.#whole = response.blob();
      return this.read(from, bytesMin);
    }
    const parts: Uint8Array[] = [];
    let bytes = 0;
    for await (const chunk of chunksOf(response)) {
      parts.push(chunk);
      bytes += chunk.length;
      if (bytes >= bytesMin) break;
    }
    return joined(parts);
  }

  /** The lines that begin at these bytes, by position. One request reads each group of nearby lines. */
  async lines(positions: readonly number[]): Promise<ReadonlyMap<number, Uint8Array>> {
    const lines = new Map<number, Uint8Array>();
    for (const group of groupNearby(positions)) {
      const first = group[0]!;
      // The length of the last line is unknown, so these bytes may end within it. `#line` then reads it
      // again.
      const bytes = await this.read(first, group.at(-1)! - first + 1);
      for (const start of group) {
        const end = bytes.indexOf(lineFeed, start - first);
        lines.set(start, end === -1 ? await this.#line(start) : bytes.subarray(start - first, end));
      }
    }
    return lines;
  }

  async #line(from: number): Promise<Uint8Array> {
    for (let bytes = firstGuessBytes; ; bytes *= 16) {
      const found = await this.read(from, bytes);
      const end = found.indexOf(lineFeed);
      if (end !== -1) return found.subarray(0, end);
      // A short read means that the file ends here, without a line feed.
      if (found.length < bytes) return found;
    }
  }
}

/** The body of a response, piece by piece. Leaving the loop early cancels the download. */
export async function* chunksOf({ body }: Response): AsyncGenerator<Uint8Array> {
  if (body === null) return;
  const reader = body.getReader();
  try {
    for (let next = await reader.read(); !next.done; next = await reader.read()) yield next.value;
  } finally {
    // This rejects if the download has failed, which `read` has already reported.
    reader.cancel().catch(() => {});
  }
}

const nearbyBytes = 65_536;

/** Sorts the positions, and begins a new group after each large gap. */
function groupNearby(positions: readonly number[]): readonly (readonly number[])[] {
  const groups: number[][] = [];
  let previous = -Infinity;
  for (const position of [...new Set(positions)].sort((a, b) => a - b)) {
    if (position - previous >= nearbyBytes) groups.push([]);
    groups.at(-1)!.push(position);
    previous = position;
  }
  return groups;
}

function joined(parts: readonly Uint8Array[]): Uint8Array {
  const all = new Uint8Array(parts.reduce((bytes, part) => bytes + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}

/** Invalid UTF-8 becomes "\ufffd". A line that is not valid JSON stays text. */
export function parseEvent(line: Uint8Array): Event | string {
  const text = new TextDecoder().decode(line);
  try {
    return JSON.parse(text) as Event;
  } catch {
    return text;
  }
}
