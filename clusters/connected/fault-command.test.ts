import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { AppliedFault } from "../cluster.ts";
import { FaultCommand, inShell } from "./fault-command.ts";

test("whatever is asked and whatever fails, each apply gets one successful undo before the next", async () => {
  const requests = fc.array(fc.constantFrom("apply", "undo", "heal", "stop"), { maxLength: 8 });
  const failures = fc.array(fc.boolean(), { maxLength: 6 });
  await fc.assert(
    fc.property(fc.scheduler(), requests, failures, async (order, requested, fails) => {
      let calls = "";
      let count = 0;
      const command = new FaultCommand(async (word) => {
        const isFailing = fails[count++] === true;
        calls += `${word} `;
        await order.schedule(Promise.resolve());
        calls += isFailing ? "failed, " : "ok, ";
        if (isFailing) throw new Error("it failed");
      });
      const handles: AppliedFault[] = [];
      const perform = {
        apply: async () => handles.push(await command.apply()),
        undo: () => Promise.all(handles.map((handle) => handle.undo())),
        heal: () => command.heal(),
        stop: () => command.stop(),
      };
      const all = requested.map(async (request) => {
        await order.schedule(Promise.resolve());
        await perform[request]();
      });
      await order.waitFor(Promise.allSettled(all));
      count = Infinity;
      await order.waitFor(command.stop());
      await expect(order.waitFor(command.apply())).rejects.toMatchObject({ code: "fault" });
      expect(calls).toMatch(/^(apply (ok|failed), (undo failed, )*undo ok, )*$/);
    }),
    { seed: 1, numRuns: 300 },
  );
});

test("a failed apply is undone at once, and is no refusal, which would be repeated", async () => {
  const words: string[] = [];
  const call = inShell("test undo =");
  const command = new FaultCommand((word) => (words.push(word), call(word)));
  await expect(command.apply()).rejects.toMatchObject({ code: "fault-command" });
  expect(words).toEqual(["apply", "undo"]);
});

test.each(["INT", "HUP"])("a call survives the terminal's SIG%s", async (signal) => {
  await expect(inShell(`sh -c 'kill -${signal} $$'`)("undo")).resolves.toBeUndefined();
});
