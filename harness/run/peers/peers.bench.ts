import { readFileSync } from "node:fs";
import { isDeepStrictEqual } from "node:util";
import { play, synchronizationsOf, transcriptOf } from "../../../clusters/peers/index.ts";
import { setups } from "../../../model/peers/index.ts";
import { parseRunSpec } from "../parse-spec.ts";
import { Servers } from "./servers.ts";

/*
 * Plays 100 random episodes twice from their seeds, on the newest release with its patches. Time and memory are
 * those of this process and its JVM, from their starts. It needs Linux and Java.
 */

const episodes = 100;
const ticksPerMinute = 100 * 60;

function usage(): { readonly minutes: number; readonly peakMiB: number } {
  const children = readFileSync(`/proc/self/task/${process.pid}/children`, "utf8").match(/\d+/g) ?? [];
  let [ticks, peakKiB] = [0, 0];
  for (const pid of ["self", ...children]) {
    // The times in user and in system mode, also of children that have ended.
    const fields = readFileSync(`/proc/${pid}/stat`, "utf8").split(") ")[1]!.split(" ");
    for (const field of fields.slice(11, 15)) ticks += Number(field);
    peakKiB += Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))![1]);
  }
  return { minutes: ticks / ticksPerMinute, peakMiB: Math.round(peakKiB / 1024) };
}

const servers = await Servers.prepare(parseRunSpec(undefined, { cluster: "peers" }), () => {});
try {
  const host = await servers.tested();
  let [synchronizations, repeated, deviations] = [0, 0, 0];
  for (let seed = 0; seed < episodes; seed++) {
    const once = () =>
      play(host, { setup: setups[seed % setups.length]!, moves: [] }, { seed: `bench ${seed}`, terms: 12 });
    const both = [await once(), await once()];
    for (const played of both) {
      synchronizations += synchronizationsOf(played);
      deviations += Number(played.deviation !== undefined);
    }
    // The last step of a transcript has the names of the files.
    const [first, second] = both.map((played) => transcriptOf(played).slice(0, -1));
    repeated += Number(isDeepStrictEqual(first, second));
  }
  const { minutes, peakMiB } = usage();
  console.log(
    `${Math.round(synchronizations / minutes)} synchronizations in a minute of processor time, in ${peakMiB} MiB`,
  );
  console.log(`${repeated} of ${episodes} seeds repeat their messages; ${deviations} deviations`);
} finally {
  await servers.close();
}
