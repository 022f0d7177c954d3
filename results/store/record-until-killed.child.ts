/**
 * The child process of a test. It records events as fast as it can until it is killed, and prints the number
 * of appended events.
 */
import { writeSync } from "node:fs";
import { HistoryRecorder } from "./recorder.ts";

const [path = "", through = ""] = process.argv.slice(2);
const recorder = new HistoryRecorder(path, through === "through");
for (let i = 0; ; i++) {
  const type = i % 2 === 0 ? "invoke" : "ok";
  recorder.append({ time: i, process: 0, type, f: "write", value: { text: "ä".repeat(i % 50) } });
  if (i % 100 === 1) writeSync(1, `${i + 1}\n`);
}
