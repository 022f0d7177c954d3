/** A reporter for vitest that records the seconds of each file that passed. They decide what the release series can afford. */
import { readFileSync, writeFileSync } from "node:fs";

const record = new URL("../harness/testing/release-seconds.json", import.meta.url);

export default class Durations {
  onTestModuleEnd(file) {
    if (file.state() !== "passed") return;
    const { collectDuration, duration } = file.diagnostic();
    const seconds = JSON.parse(readFileSync(record, "utf8"));
    seconds[file.relativeModuleId] = Math.ceil((collectDuration + duration) / 1000);
    const sorted = Object.entries(seconds).toSorted(([one], [other]) => one.localeCompare(other));
    writeFileSync(record, `${JSON.stringify(Object.fromEntries(sorted), null, 2)}\n`);
  }
}
