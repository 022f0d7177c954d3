import { expect, test } from "vitest";
import { opCode, specialXid } from "../protocol/codes.ts";
import { ConnectionDecoder } from "./connection-decoder.ts";
import { Recording } from "./recording.ts";

function frame(...numbers: number[]): Buffer {
  const bytes = Buffer.alloc(4 + 4 * numbers.length);
  for (const [position, each] of [4 * numbers.length, ...numbers].entries())
    bytes.writeInt32BE(each, 4 * position);
  return bytes;
}

/** The script, with the type of each recorded ping's event after the step that caused it. */
function recorded(script: string): string {
  const seen: string[] = [];
  const recording = new Recording({ record: ({ f, type }) => f === "ping" && seen.push(type) });
  const decoder = new ConnectionDecoder(recording, "c1", "s1").expectHandshake();
  for (const step of script.split(" ")) {
    seen.push(step);
    if (step === "ping") decoder.fromClient(frame(specialXid.ping, opCode.ping));
    else if (step === "reply") decoder.fromServer(frame(specialXid.ping, 1, 7, 0));
    else decoder.end("the connection was closed");
  }
  return seen.join(" ");
}

test.for([
  ["ping reply ping reply", "ping invoke reply ok ping invoke reply ok"],
  ["ping ping reply ping reply reply", "ping invoke ping reply ok ping reply reply"],
  ["ping close", "ping invoke close info"],
  ["reply", "reply"],
])("a ping is invoked when it is sent, however late its reply is: %s", ([script, expected]) =>
  expect(recorded(script!)).toBe(expected),
);
