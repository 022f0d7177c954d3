const lineFeed = 10;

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
    const response = await fetch(this.#url, { headers: { range: `bytes=${from}-` }, cache: "no-cache" });
    if (response.status === 416) return new Uint8Array();
    if (!response.ok) throw new Error(`The history cannot be read any more (${response.status}).`);
    if (response.status !== 206) {
      this.#whole = response.blob();
      return this.read(from, bytesMin);
    }
    const reader = response.body!.getReader();
    const parts: Uint8Array[] = [];
    for (let bytes = 0; bytes < bytesMin;) {
      const { done, value } = await reader.read();
      if (done) break;
      parts.push(value);
      bytes += value.length;
    }
    // The server would send the rest of the file.
    void reader.cancel();
    return joined(parts);
  }

  /** The line that begins at this byte. */
  async line(from: number): Promise<Uint8Array> {
    for (let bytes = 1 << 12; ; bytes *= 16) {
      const found = await this.read(from, bytes);
      const end = found.indexOf(lineFeed);
      if (end !== -1 || found.length < bytes) return end === -1 ? found : found.subarray(0, end);
    }
  }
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
