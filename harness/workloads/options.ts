import { z } from "zod";

/* The kinds of options that a workload can declare. The first argument is the default. */

/** The weight of one kind of operation, relative to the others. */
export const weight = (usual: number): z.ZodType<number> => z.coerce.number().min(0).max(1000).default(usual);

/** A whole number. */
export const count = (usual: number, min: number, max: number): z.ZodType<number> =>
  z.coerce.number().int().min(min).max(max).default(usual);

/** A duration: up to this many ms. */
export const milliseconds = (usual: number): z.ZodType<number> =>
  z.coerce.number().min(0).max(3_600_000).default(usual);

/** 0 to 1. */
export const probability = (usual: number): z.ZodType<number> =>
  z.coerce.number().min(0).max(1).default(usual);

/** The size in bytes to which data is padded. */
export const dataBytes: z.ZodType<number> = z.coerce.number().int().min(0).max(500_000).default(0);

/** One of these words; the first by default. */
export const choice = <const Word extends string>(usual: Word, ...others: readonly Word[]): z.ZodType<Word> =>
  z.enum([usual, ...others]).default(usual);
