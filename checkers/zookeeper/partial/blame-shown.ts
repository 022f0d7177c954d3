import type { Blame } from "../../../model/index.ts";
import { blameFor } from "../../blame.ts";
import { EventReference } from "../../recorded-events.ts";
import { responseIn } from "../history/operation-kinds.ts";

/** The blame for events that contradict each other. A fact from the log has no event, and is trusted. */
export function blameShown(...shownBy: readonly (EventReference | undefined)[]): Blame {
  const [wrongResponse, ...otherResponses] = shownBy
    .filter((event) => event !== undefined)
    .map((event) => responseIn(event.read()));
  return blameFor(wrongResponse!, ...otherResponses);
}
