import { parentPort } from "node:worker_threads";
import { specificationNamed } from "../../../model/index.ts";
import { ObjectCheck } from "./object-check.ts";
import { KeyedObject } from "./objects.ts";
import type { WorkerTask } from "./parallel.ts";
import { decideAll } from "./turns.ts";

/** Decides the objects that it is sent, one after the other. */
parentPort?.on("message", ({ operations, endsAtMs, bytesMax, ...task }: WorkerTask) => {
  const specification = specificationNamed(task.specification, task.initial);
  const object = new KeyedObject(
    { key: undefined, invocations: operations.map(({ invokedAt }) => invokedAt), load: () => operations },
    () => new ObjectCheck(operations, specification, task.useSpecialised),
  );
  const deadline = performance.now() + endsAtMs - Date.now();
  parentPort?.postMessage(decideAll([object], { deadline, bytesMax, isOwnCode: true, allKeys: true })[0]);
});
