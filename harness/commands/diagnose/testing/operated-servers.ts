import { spawn } from "node:child_process";
import { mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { resolveClassPath } from "../../../../clusters/testing/index.ts";
import { copyJars } from "../../../../clusters/index.ts";

/** A tree as a stock server has it. */
export interface StockTree {
  readonly zxid: number;
  /** By path. */
  readonly data: ReadonlyMap<string, string>;
}

export interface OperatedServers {
  /** Runs a command of OperatedServers.java, and returns its trees; none if it has failed. */
  ask(
    command: "serve" | "operate" | "load" | "purge",
    folder: string,
    ...rest: readonly (string | number)[]
  ): Promise<readonly StockTree[]>;
  stop(): void;
}

/** Starts one JVM for many ensembles. Its servers take a snapshot every 5 to 10 transactions. */
export async function operatedServers(release: string, jars: string): Promise<OperatedServers> {
  mkdirSync(jars);
  await resolveClassPath(release, jars, () => undefined, copyJars);
  writeFileSync(join(jars, "logback.xml"), '<configuration><root level="OFF"/></configuration>');
  const settings = [
    "snapCount=10",
    "preAllocSize=8",
    "forceSync=no",
    "admin.enableServer=false",
    "sasl.client=false",
    "fastleader.minNotificationInterval=50",
    "fastleader.maxNotificationInterval=400",
  ];
  const options = settings.map((each) => `-Dzookeeper.${each}`);
  const program = "harness/commands/diagnose/testing/OperatedServers.java";
  const java = spawn(
    "java",
    ["-cp", `${jars}:${jars}/lib/*`, "-XX:TieredStopAtLevel=1", ...options, program],
    { stdio: ["pipe", "pipe", "ignore"] },
  );
  const waiting: ((trees: readonly StockTree[]) => void)[] = [];
  createInterface(java.stdout).on("line", (line) => {
    const [number, ...responses] = line.split("\t");
    waiting[Number(number)]?.(responses.filter((response) => /^\d/.test(response)).map(parseTree));
  });
  const ended = new Promise<never>((_, reject) => {
    java
      .on("error", reject)
      .on("exit", (code) => code === 0 || reject(new Error(`${program} ended with ${code}`)));
  });
  return {
    ask(...words) {
      java.stdin.write(`${waiting.length}\t${words.join("\t")}\n`);
      return Promise.race([ended, new Promise<readonly StockTree[]>((resolve) => waiting.push(resolve))]);
    },
    stop: () => void java.stdin.end(),
  };
}

function parseTree(text: string): StockTree {
  const [zxid, ...znodes] = text.split(" ");
  return { zxid: Number(zxid), data: new Map(znodes.map((each) => each.split("=") as [string, string])) };
}
