import { spawn } from "node:child_process";
import { once } from "node:events";
import { expect, test } from "vitest";
import { livenessOf, thisOwner } from "../../process-owner.ts";
import { labelsOf, ownerOf } from "./owner.ts";

test("recognises this process by its labels", () => {
  expect(livenessOf(thisOwner())).toBe("alive");
  expect(ownerOf(labelsOf(thisOwner()))).toEqual(thisOwner());
});

test("recognises a process that has ended", async () => {
  const child = spawn(process.execPath, ["-e", ""], { stdio: "ignore" });
  await once(child, "exit");
  expect(livenessOf({ ...thisOwner(), pid: child.pid! })).toBe("dead");
});

test("distinguishes a later process with the same id", () => {
  const here = thisOwner();
  expect(livenessOf({ ...here, start: "1" }, { ...here })).toBe(here.start === "" ? "alive" : "dead");
});

test("recognises processes from before a reboot, and not those of other machines or containers", () => {
  const here = thisOwner();
  expect(livenessOf({ ...here, boot: "earlier" })).toBe("dead");
  expect(livenessOf({ ...here, host: "elsewhere" })).toBe("unknown");
  expect(livenessOf({ ...here, namespace: "pid:[1]" })).toBe("unknown");
});

test("labels without an owner have none", () => {
  expect(ownerOf({})).toBeUndefined();
  expect(ownerOf({ "zabcheck.pid": "x", "zabcheck.host": "h" })).toBeUndefined();
});
