import { expect, test } from "vitest";
import { buildModel } from "../../checkers/models/index.ts";
import type { Fle } from "../fast-leader-election/state.ts";
import { type Server, successors } from "../index.ts";
import { zookeeperModel } from "./index.ts";

test("a server that looks for a leader would vote for itself with its epoch in a later round, too", () => {
  const model = buildModel(zookeeperModel, { parameters: { rounds: 3 } });
  const crashed = successors(model, model.initial[0]).find(({ action }) => action === "Crash")!;
  const looking = successors(model, crashed.state).find(({ action }) => action === "LookForLeader")!;
  const server = looking.parameters[0] as Server;
  const { currentEpoch, currentVote } = looking.state as Fle;
  expect([currentEpoch[server], currentVote[server].proposedEpoch]).toEqual([1, 1]);
});
