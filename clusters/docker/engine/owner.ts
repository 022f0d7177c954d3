import { type Owner, thisOwner } from "../../process-owner.ts";

/** The owner as labels for the Engine. */
export function labelsOf(owner: Owner): Record<string, string> {
  return {
    "zabcheck.pid": String(owner.pid),
    "zabcheck.start": owner.start,
    "zabcheck.host": owner.host,
    "zabcheck.boot": owner.boot,
    "zabcheck.namespace": owner.namespace,
  };
}

/** The label with the run's id, on everything that a run creates in Docker. */
export const runLabel = "zabcheck.run";

/** The labels by which a sweep removes something after this process has died. */
export function temporaryLabels(run: string): Record<string, string> {
  return { [runLabel]: run, ...labelsOf(thisOwner()) };
}

/** The owner in these labels; undefined if there is none. */
export function ownerOf(labels: Readonly<Record<string, string>>): Owner | undefined {
  const pid = Number(labels["zabcheck.pid"]);
  const host = labels["zabcheck.host"];
  if (!Number.isSafeInteger(pid) || pid <= 0 || host === undefined) return undefined;
  return {
    pid,
    host,
    start: labels["zabcheck.start"] ?? "",
    boot: labels["zabcheck.boot"] ?? "",
    namespace: labels["zabcheck.namespace"] ?? "",
  };
}
