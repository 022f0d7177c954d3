import { inWords } from "../../model/plural.ts";
import type { RunManifest } from "../store/manifest.ts";

/** The checks that a dimension or a setting has prevented: one sentence for each reason. */
export function describeNotChecked(notChecked: RunManifest["notChecked"] = []): readonly string[] {
  return [...new Set(notChecked.map(({ reason }) => reason))].map((reason) => {
    const names = notChecked.filter((check) => check.reason === reason).map(({ name }) => name);
    return `Not checked: ${inWords(names)}, because ${reason}.`;
  });
}
