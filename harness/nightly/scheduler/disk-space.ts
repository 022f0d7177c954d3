import { rmSync, statfsSync, writeFileSync } from "node:fs";
import { join } from "node:path";

/** No job is started with less free space than this. */
export const freeBytesMin: number = 2 ** 30;

/** The free space on a folder's file system, for ordinary users. */
export function freeBytes(folder: string): number {
  const { bavail, bsize } = statfsSync(folder);
  return bavail * bsize;
}

const reserveBytes = 4 * 2 ** 20;

/** A file that reserves space, so that a nightly run can write its last lines when the disk is full. */
export class Reserve {
  readonly #path: string;

  constructor(directory: string) {
    this.#path = join(directory, ".reserve");
  }

  /** If there is no space even for this file, the nightly run notices that on its own. */
  allocate(): void {
    try {
      writeFileSync(this.#path, Buffer.alloc(reserveBytes));
    } catch {
      this.release();
    }
  }

  release(): void {
    rmSync(this.#path, { force: true });
  }
}
