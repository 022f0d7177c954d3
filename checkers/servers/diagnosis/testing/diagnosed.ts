import { expect } from "vitest";
import type { ServerDisk } from "../../../../model/index.ts";
import { readServerLines } from "../../server-logs/index.ts";
import { expectReadable } from "../../../testing/readable.ts";
import { type Diagnosis, type DiagnosisOptions, type SavedStatus, diagnose } from "../index.ts";

/** What is given of a server. Its log is by the second; a line may begin with "WARN " or "DEBUG ". */
export interface Given {
  readonly disk?: ServerDisk;
  readonly log?: { readonly [second: number]: string };
  readonly status?: SavedStatus;
}

/** The servers are s1, s2 and so on. */
export async function diagnosed(servers: readonly Given[], options?: DiagnosisOptions): Promise<Diagnosis> {
  const given = servers.map(async ({ disk, log = {}, status }, index) => {
    const name = `s${index + 1}`;
    const lines = Object.entries(log).flatMap(([second, text]) =>
      `${new Date(1000 * Number(second)).toISOString()} ${text.replace(/^(?:(WARN|DEBUG) )?/, (_, level = "INFO") => `${level} o.a.z.s.X - `)}`.split(
        "\n",
      ),
    );
    return {
      name,
      status,
      disk: disk && { ...disk, name },
      log: await readServerLines(lines, { server: name, explains: () => true }),
    };
  });
  const diagnosis = diagnose(await Promise.all(given), options);
  expectReadable(diagnosis.checks);
  expect([diagnosis.summary, ...diagnosis.remedies].join()).not.toContain("undefined");
  return diagnosis;
}

export const dies = "exiting abnormally";
export const role = (name: string): Given => ({ status: { role: name } });
export const fails = (why: string): Given => ({ log: { 1: `${dies}\njava.io.IOException: ${why}` } });
