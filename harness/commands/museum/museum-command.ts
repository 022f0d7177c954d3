import { describeFix } from "../../../checkers/known-issues.ts";
import { InputError } from "../../../model/index.ts";
import { print, printJson } from "../../terminal/command-line.ts";
import { comparisons } from "./comparisons.ts";
import { demonstrateComparison, demonstrateExhibit, type Demonstration, issueOf } from "./demonstration.ts";
import { exhibits } from "./exhibits.ts";
import { measuredLine } from "./measured.ts";
import type { ShowingFlags } from "./options.ts";
import { perform } from "./perform.ts";

/** Throws InputError for an issue that is not in the museum, and any error from `run`. */
export async function museumCommand(name: string | undefined, flags: ShowingFlags): Promise<void> {
  if (name !== undefined) {
    const demonstration = demonstrationOf(name, flags.release);
    await perform(demonstration, flags, `zabcheck museum ${demonstration.name}`);
  } else if (flags.json === true) {
    printJson({ exhibits: exhibits.map((each) => demonstrateExhibit(each).described), comparisons });
  } else for (const line of catalogue()) print(line);
}

function demonstrationOf(name: string, release: string | undefined): Demonstration {
  const exhibit = exhibits.find((each) => each.name === name.replace(/^ZOOKEEPER-/i, ""));
  if (exhibit !== undefined) return demonstrateExhibit(exhibit, release);
  const comparison = comparisons.find((each) => each.name.toLowerCase() === name.toLowerCase());
  if (comparison !== undefined) return demonstrateComparison(comparison, release);
  const names = [...exhibits, ...comparisons].map((each) => each.name);
  throw new InputError(`the museum does not have '${name}'`, `it has ${names.join(", ")}`);
}

function catalogue(): readonly string[] {
  const ofZooKeeper = exhibits.flatMap((exhibit) => {
    const issue = issueOf(exhibit);
    const { name, loses, measured } = exhibit;
    return [
      `${name}  ${issue.summary}`,
      `    loses ${loses}; ${describeFix(issue)}`,
      measuredLine(measured, `zabcheck museum ${name}`),
    ];
  });
  const ofOthers = comparisons.flatMap(({ name, summary, measured }) => [
    `${name}  ${summary}`,
    measuredLine(measured, `zabcheck museum ${name}`),
  ]);
  return [...ofZooKeeper, "", "Client libraries and other systems:", ...ofOthers];
}
