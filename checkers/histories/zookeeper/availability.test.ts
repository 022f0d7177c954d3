import { expect, test } from "vitest";
import { faultEventDraft, HistoryBuilder } from "../../../model/index.ts";
import { checkAvailability } from "./availability.ts";

const voters = ["s1", "s2", "s3"];
const options = { voters, electionMs: 5000, boundMs: 15_000, restartMs: 60_000, untilNs: 30e9 };

/** While these servers are paused, s1 answers writes at these seconds. The run ends at 30 s. */
function verdictOn(paused: readonly string[], seconds: readonly number[]): string {
  const history = new HistoryBuilder();
  history.add(
    faultEventDraft({ family: "pause", id: 0, action: "apply", fault: { kind: "pause", servers: paused } }),
  );
  for (const second of seconds) {
    history.at(second * 1e9).add({ process: 0, type: "invoke", f: "setData", value: {} });
    history.add({ process: 0, type: "ok", f: "setData", value: {}, server: "s1" });
  }
  history.at(31e9).add({ process: "run", type: "info", f: "settling", value: null });
  const { verdict, vacuous } = checkAvailability(history.events, options);
  return vacuous === true ? "vacuous" : verdict;
}

test("a healthy server of a healthy majority must not fall silent, also at the end", () => {
  expect(verdictOn(["s2"], [1, 15, 29])).toBe("holds");
  expect(verdictOn(["s2"], [1, 20, 29])).toBe("violated");
  expect(verdictOn([], [1, 2])).toBe("violated");
});

test("a fault of the server or of a majority is an excuse", () => {
  expect(verdictOn(["s1"], [1, 20])).toBe("vacuous");
  expect(verdictOn(["s2", "s3"], [1, 20])).toBe("vacuous");
});

test("a fault that was skipped is no excuse", () => {
  const fault = { family: "pause", id: 0 };
  const history = new HistoryBuilder()
    .add(faultEventDraft({ ...fault, action: "apply", fault: { kind: "pause", servers: ["s1"] } }))
    .add(faultEventDraft({ ...fault, action: "skipped" }));
  for (const second of [1, 20])
    history
      .at(second * 1e9)
      .invoke(0, "setData")
      .ok(0, null, { server: "s1" });
  expect(checkAvailability(history.events, options).findings).toMatchObject([{ kind: "unavailable" }]);
});
