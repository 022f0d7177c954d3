import { existsSync } from "node:fs";
import { createRequire } from "node:module";
import { fileURLToPath } from "node:url";
import { OperationError } from "../../model/index.ts";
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
  // Tests run the source; programs run the build.
  const places = ["./clients/program.js", "../../dist/clusters/systems/clients/program.js"];
  const file = places.map((place) => fileURLToPath(new URL(place, import.meta.url))).find(existsSync);
  if (file !== undefined) return `'${process.execPath}' '${file}'`;
  throw new OperationError(
    "installation",
    "the clients of other systems were not built",
    "run npm run build",
  );
}
