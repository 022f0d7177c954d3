import { type Finding, blamedServers, sourceOf } from "../../../model/findings/index.ts";
import { nsPerMs } from "../../support/time-units.ts";
import type { Verdict } from "../../verdicts/verdict.ts";
import { type TimedServer, newestOnDisk } from "./server.ts";

/**
 * Dates the findings that no history has dated. One from a log gets the time that it names, or that since
 * which its server is in this state. Otherwise it gets the newest zxid of that server. Files with neither,
 * such as a configuration, give no moment. `zeroMs` is the history's time 0 on the clock of the logs.
 */
export function withMoments(
  verdicts: readonly Verdict[],
  servers: readonly TimedServer[],
  zeroMs: number = 0,
): readonly Verdict[] {
  const dated = (finding: Finding): Finding => {
    const { kind, blame, details = {}, timeNs, zxid } = finding;
    if (timeNs !== undefined || zxid !== undefined) return finding;
    const blamed = servers.filter(({ name }) => blamedServers(blame).includes(name));
    const [server] = [...blamed, ...servers];
    const timeMs = details["timeMs"] ?? details["sinceMs"] ?? server?.now.sinceMs;
    const moment = typeof timeMs === "number" ? { timeNs: (timeMs - zeroMs) * nsPerMs } : undefined;
    if (moment !== undefined && sourceOf(kind) === "logs") return { ...finding, ...moment };
    const newest = server?.disk === undefined ? server?.status?.zxid : newestOnDisk(server.disk);
    return { ...finding, ...(newest === undefined ? moment : { zxid: newest }) };
  };
  return verdicts.map((verdict) =>
    verdict.findings === undefined ? verdict : { ...verdict, findings: verdict.findings.map(dated) },
  );
}
