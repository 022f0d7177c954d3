import { thisOwner } from "../../clusters/index.ts";
import { formatVersions } from "../../model/formats/index.ts";
import type { RunManifest } from "../../results/index.ts";
import { hostOf } from "../io/terminal/host.ts";
import { version } from "../io/terminal/version.ts";

type Common =
  | ("format" | "formatVersion" | "kind" | "zabcheck" | "host" | "startedAt" | "endedAt" | "writer")
  | ("status" | "error" | "operations" | "outcome" | "verdicts");

/** The manifest of a run that begins now. */
export function newManifest(own: Omit<RunManifest, Common>): RunManifest {
  return {
    format: "zabcheck-run",
    formatVersion: formatVersions.manifest,
    kind: "run",
    zabcheck: version(),
    ...own,
    host: hostOf(),
    startedAt: new Date().toISOString(),
    endedAt: null,
    writer: { ...thisOwner() },
    status: "running",
    error: null,
    operations: 0,
    outcome: null,
    verdicts: [],
  };
}
