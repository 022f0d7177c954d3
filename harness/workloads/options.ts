import { z } from "zod";

/* The kinds of options that a workload can declare. The first argument is the default. */

/** The weight of one kind of operation, relative to the others. */
export const weight = (defaultValue: number): z.ZodType<number> =>
  z.coerce.number().min(0).max(1000).default(defaultValue);

/** A whole number. */
export const count = (defaultValue: number, min: number, max: number): z.ZodType<number> =>
  z.coerce.number().int().min(min).max(max).default(defaultValue);

/** A duration: up to this many ms. */
export const milliseconds = (defaultValue: number): z.ZodType<number> =>
  z.coerce.number().min(0).max(3_600_000).default(defaultValue);

/** 0 to 1. */
export const probability = (defaultValue: number): z.ZodType<number> =>
  z.coerce.number().min(0).max(1).default(defaultValue);

/** The size in bytes to which data is padded. */
export const dataBytes: z.ZodType<number> = z.coerce.number().int().min(0).max(500_000).default(0);

/** One of these words; the first by default. */
export const choice = <const Word extends string>(
  defaultValue: Word,
  ...others: readonly Word[]
): z.ZodType<Word> => z.enum([defaultValue, ...others]).default(defaultValue);
