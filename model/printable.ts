import { redact } from "./secrets.ts";

/** Control characters, except for tabs and the ends of lines. A terminal would execute them. */
const controls = /(?!\r\n|[\t\n])\p{Cc}/gu;

/** Text for a terminal. It has no secrets, and a key, a log or a file's name cannot put escape codes into it. */
export function printable(text: string): string {
  return redact(text).replaceAll(
    controls,
    (control) => `\\u${control.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
}
