import { readFileSync } from "node:fs";
import { gunzipSync } from "node:zlib";
import { filesBelow } from "../../clusters/index.ts";

/** Each place below a folder that has the word "planted", including the packed files inside pages. */
export function plantedIn(folder: string): readonly string[] {
  return filesBelow(folder).flatMap((path) => {
    const text = readFileSync(path, "latin1");
    const packed = text.match(/H4sI[\w+/=]{20,}/g) ?? [];
    return [text, ...packed.map((each) => gunzipSync(Buffer.from(each, "base64")).toString())]
      .flatMap((each) => each.match(/planted.{0,40}/g) ?? [])
      .map((found) => `${path}: ${found}`);
  });
}
