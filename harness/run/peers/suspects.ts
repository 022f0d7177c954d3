import { readServerLines } from "../../../checkers/index.ts";
import type { Played } from "../../../clusters/peers/index.ts";
import { type ServerDefect, defaultRelease, hasDefect, serverDefects } from "../../../model/index.ts";

/* What ties a deviation to the record of a defect, where no patch can tell. */

/** The defects of a release that the newest one lacks. */
export function fixedSince(release: string): readonly ServerDefect[] {
  return serverDefects.filter((defect) => hasDefect(release, defect) && !hasDefect(defaultRelease, defect));
}

/** True if the defect is known to cause this kind of deviation. Many defects share each kind. */
export function shows({ deviations = [], wrongPacket }: ServerDefect, { deviation }: Played): boolean {
  const { kind, seen } = deviation!;
  const isItsPacket =
    wrongPacket === undefined || (seen.kind === "packet" && seen.packet.type === wrongPacket);
  return deviations.includes(kind) && (kind !== "wrong-packet" || isItsPacket);
}

/** The defects whose error the server has logged in the step in which it deviated. An earlier one proves nothing. */
export async function loggedAmong(
  defects: readonly ServerDefect[],
  { logOfLastStep }: Played,
): Promise<readonly ServerDefect[]> {
  const log = await readServerLines(logOfLastStep, { server: "the tested server" });
  const kinds = new Set(log?.complaints.map(({ kind }) => kind));
  return defects.filter(({ logPatterns = [] }) => logPatterns.some(({ kind }) => kinds.has(kind)));
}
