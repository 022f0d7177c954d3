import { getBOMEncoding, legacyHookDecode } from "@exodus/bytes/encoding-lite.js";

/** The text in these bytes: UTF-8, unless a byte order mark says UTF-16, as in files of Windows PowerShell. */
export function decodeText(bytes: Uint8Array): string {
  return legacyHookDecode(bytes, "utf-8");
}

/** The same for a stream, which stays in bytes: its chunks in UTF-8. */
export async function* inUtf8(
  chunks: AsyncIterable<Uint8Array> | Iterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  let decoder: InstanceType<typeof TextDecoder> | undefined;
  for await (const chunk of chunks) {
    decoder ??= new TextDecoder(getBOMEncoding(chunk) ?? "utf-8");
    yield decoder.encoding === "utf-8"
      ? chunk
      : new TextEncoder().encode(decoder.decode(chunk, { stream: true }));
  }
}
