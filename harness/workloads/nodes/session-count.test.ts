import { expect, test } from "vitest";
import { SessionCount } from "./session-count.ts";

/** "+a" connects the session a, "-a" disconnects it, and "!a" asks to close it. */
function isComplete(script: string): boolean {
  const steps = script.split(" ");
  const count = new SessionCount();
  const names = { "+": "connect", "-": "disconnect", "!": "closeSession" };
  for (const [now, [sign, session]] of steps.entries()) {
    const f = names[sign as keyof typeof names];
    const type = sign === "!" ? "invoke" : "info";
    if (f)
      count.observe({ process: 0, f, type, session: session!, value: null }, now, steps.indexOf("fault"));
  }
  return count.isComplete(steps.indexOf("heal"));
}

test.for([
  ["both sessions resume", "+a +b fault -a -b heal +a +b", true],
  ["both are replaced", "+a +b fault -a -b heal +c +d", true],
  ["only one returns", "+a +b fault -a -b heal +c", false],
  ["one is lost at the heal", "+a +b fault heal -b", false],
  ["one returns twice", "+a +b fault -a -b heal +c -c +d", false],
  ["one moves before its old connection ends", "+a +b fault heal +a -a", true],
  ["one is closed on purpose", "+a +b fault -a +a !b -b heal", true],
  ["a tool leaves without a close before the faults", "+a +b -b fault -a heal +a", true],
  ["a tool leaves without a close, again and again", "+a fault +b -b heal +c -c", true],
] as const)("%s", ([, script, expected]) => expect(isComplete(script)).toBe(expected));
