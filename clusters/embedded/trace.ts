import type { StepName } from "../../model/zab/index.ts";
import type { ServerId } from "./zab-state.ts";

/** A step of `model/zab`, and its parameters. */
export type TracedAction = readonly [name: TracedName, ...parameters: ServerId[]];

/**
 * A server that leaves its role or disconnects a follower cannot know whether the other end has closed first.
 * In the model, that makes the difference between a failure and its consequence.
 */
export type TracedName = StepName | "leaves" | "disconnects";
