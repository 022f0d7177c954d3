import { type Event, encodeEvent, encodeHeader } from "../../../../model/history/index.ts";
import { HistoryIntake } from "../../../columns/history-intake.ts";
import { History } from "../history/history.ts";

/** The history of these events, as the page sees it after reading its file. */
export function historyOf(events: readonly Event[]): History {
  const text = encodeHeader() + events.map(encodeEvent).join("");
  const intake = new HistoryIntake("h");
  const bytes = new TextEncoder().encode(text);
  intake.write(bytes);
  intake.finish();
  const lineAt = (at: number): string =>
    new TextDecoder().decode(bytes.subarray(at, bytes.indexOf("\n".charCodeAt(0), at)));
  return new History(intake.history, {
    events: async (positions) => positions.map((at) => JSON.parse(lineAt(at)) as Event),

    find: () => Promise.reject(new Error("only a file can be searched")),
    storyboard: () => Promise.reject(new Error("only a file can be searched")),
    claims: () => Promise.resolve([]),
    tree: () => Promise.reject(new Error("only a file can be searched")),
  });
}
