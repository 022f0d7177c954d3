import { z } from "zod";
import type { EpisodesRecord } from "../../checkers/index.ts";
import { type EpisodeFindingKind, episodeKinds } from "../../model/index.ts";
import {
  type Episode,
  type Move,
  type SkippedMove,
  movesOfAll,
  movesOfOne,
  movesOfTwo,
  znodeWrites,
} from "../../model/peers/index.ts";

const count = z.int().nonnegative();
const id = z.int().min(1).max(5);

const requests = [...znodeWrites, "ephemeral", "createSession", "closeSession", "sync"] as const;

const moveSchema: z.ZodType<Move> = z
  .discriminatedUnion("kind", [
    z.object({ kind: z.enum(movesOfAll) }),
    z.object({ kind: z.enum(movesOfOne), server: id }),
    z.object({ kind: z.enum(movesOfTwo), server: id, other: id }),
    z.object({ kind: z.literal("requests"), server: id, request: z.enum(requests) }),
    z.object({ kind: z.enum(["holds", "releases"]), server: id, gate: z.enum(["append", "sync", "apply"]) }),
    z.object({
      kind: z.literal("disk-fault"),
      server: id,
      fault: z.enum(["crash", "power cut", "disk error"]),
      step: count,
    }),
    z
      .object({ kind: z.literal("unknown"), text: z.string() })
      .describe("a stored step that could not be read"),
  ])
  .meta({ id: "move", description: "one step of an episode" });

export const episodeSchema: z.ZodType<Episode> = z
  .object({
    setup: z
      .object({
        servers: id.min(3),
        tested: id,
        observers: z.array(id).max(2),
        isOld: z.boolean().describe("the peers send the votes and handshakes of 3.4").exactOptional(),
        reconfigEnabled: z.boolean().exactOptional(),
        commitLogCount: z.int().positive().exactOptional(),
        snapCount: z.int().min(2).exactOptional(),
        snapshotSizeFactor: z.number().exactOptional(),
      })
      .refine(({ servers, tested }) => tested <= servers, "expected the id of one of the servers"),
    moves: z.array(moveSchema),
  })
  .describe("the choices that repeat an episode");

export const skippedSchema: z.ZodType<readonly SkippedMove[]> = z
  .array(z.object({ number: count, move: moveSchema }))
  .describe("the steps that a replay could not take, numbered from 1");

const failureSchema = z.object({
  kind: z.enum(Object.keys(episodeKinds) as EpisodeFindingKind[]),
  saw: z.string(),
  allowed: z.string(),
  episode: episodeSchema,
  count: count.describe("the episodes that ended in this way"),
  causes: z.array(z.string()).describe("the known defects whose patch or fix removes it").exactOptional(),
  baseline: z.object({ release: z.string(), fails: z.boolean() }).exactOptional(),
  passesOn: z
    .string()
    .describe("a later release that passes, although no known defect explains why")
    .exactOptional(),
  isUnrepeated: z.literal(true).exactOptional(),
});

export const episodesSchema: z.ZodType<EpisodesRecord> = z
  .object({
    episode: episodeSchema,
    episodes: count,
    synchronizations: count,
    playedMs: z.number(),
    situations: z
      .object({
        met: count,
        of: count,
        unmet: z.array(z.string()),
        hasEachKind: z.boolean(),
        lacking: z
          .array(z.string())
          .describe("the kinds of synchronization that a pass needs, and that were not met")
          .exactOptional(),
      })
      .exactOptional(),
    failures: z.array(failureSchema),
    differences: z.array(failureSchema),
    shared: z
      .array(failureSchema)
      .describe("failures that the baseline has in the same step")
      .exactOptional(),
    repaired: z
      .array(failureSchema)
      .describe("failures of the baseline that the build lacks")
      .exactOptional(),
    unsupported: z.string().describe("why the peers cannot follow this build").exactOptional(),
    skipped: skippedSchema.exactOptional(),
    snapshotsAhead: count.describe("the snapshots that were ahead of their logs").exactOptional(),
  })
  .describe("what --cluster peers has played; the stored run is one of its episodes");
