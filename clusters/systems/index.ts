import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { OperationError } from "../../model/index.ts";
import { moduleFile } from "../../model/module-file.ts";
import { consul } from "./consul.ts";
import { etcd } from "./etcd.ts";
import { eureka } from "./eureka.ts";
import { redis } from "./redis.ts";
import type { System } from "./system.ts";

export type { System } from "./system.ts";

/** The supported systems other than ZooKeeper. */
export const systems: readonly System[] = [etcd, redis, consul, eureka];

/**
 * The command line that starts a client of a system, following the contract in docs/programs.md. Throws
 * OperationError if it cannot run here.
 */
export function clientCommand({ name, clientPackages = [] }: System): string {
  const { resolve } = createRequire(import.meta.url);
  for (const each of clientPackages) {
    try {
      resolve(each);
    } catch (error) {
      const hint = `install it beside zabcheck: npm install ${each}`;
      throw new OperationError("package", `--system ${name} needs the package ${each}`, hint, error);
    }
  }
  const file = moduleFile("./clients/program", import.meta.url);
  return `'${process.execPath}' '${fileURLToPath(file)}'`;
}
