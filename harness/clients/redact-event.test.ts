import { expect, test } from "vitest";
import { redactEvent } from "./redact-event.ts";

const text = "password=a1b2c3";
const hidden = "password=REDACTED";

test.each([
  [0, "info", text, text],
  ["watches", "info", text, text],
  ["client-1", "info", text, hidden],
  ["client-1", "fail", text, hidden],
  ["program-1", "info", hidden, hidden],
  ["faults", "info", hidden, hidden],
] as const)("process %s, %s: the value is stored as %s, the error as %s", (process, type, value, error) => {
  const event = { process, type, f: "add" };
  expect(redactEvent({ ...event, value: text, error: text })).toEqual({ ...event, value, error });
});
