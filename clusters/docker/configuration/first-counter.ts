/* What servers need whose leaders count from another number than 1 (`testingonly.initialZxid`). */
import { firstCounterOf, initialZxidSetting } from "../../../model/index.ts";
import type { Settings } from "./configuration.ts";
import { toolText } from "../data-files.ts";

export function firstCounterIn(settings: Settings, jvmFlags: readonly string[] = []): number {
  const texts = Object.entries(settings).map(([name, value]) => [name, String(value)] as const);
  return firstCounterOf({ settings: Object.fromEntries(texts), jvmFlags });
}

/** Byteman rules with which the setting applies to the very first transaction of each leader. */
export function firstCounterRules(firstCounter: number): string {
  return firstCounter === 1 ? "" : toolText("initial-zxid.btm");
}

/**
 * No file of a server shows this setting, and without it each epoch seems to begin with a hole. So it is kept
 * beside the data, where every reader of the disk finds it. The server does not read this file.
 */
export function firstCounterFiles(firstCounter: number = 1): Record<string, string> {
  if (firstCounter === 1) return {};
  return { "data/java.env": `SERVER_JVMFLAGS=-Dzookeeper.${initialZxidSetting}=${firstCounter - 1}\n` };
}
