import { resolve } from "node:path";
import { z } from "zod";
import { placeOfError, shownPath } from "../../checkers/models/index.ts";
import { InputError, OperationError, isRecord, messageOf } from "../../model/index.ts";
import { importModule } from "../io/files/import-module.ts";
import { fields, firstIssue } from "../io/files/json-file.ts";
import { splitModuleName } from "../io/terminal/names.ts";
import type { Worker } from "../clients/worker.ts";
import type { Workload } from "./workload.ts";

const method = z.custom((value) => typeof value === "function", "expected a function");

const workloadSchema = fields({
  name: z.string().regex(/^[a-z0-9][\w-]*$/i, "expected letters, digits and hyphens"),
  summary: z.string().optional(),
  options: z
    .record(
      z.string(),
      z.custom(
        // Every zod schema has the field `_zod`, whichever copy of zod has made it.
        (value) => isRecord(value) && "_zod" in value,
        "expected an option such as option.count(5, 1, 1000)",
      ),
    )
    .optional(),
  variants: z.array(z.string()).optional(),
  setup: method.optional(),
  work: method,
  read: method.optional(),
  functions: z.array(z.string()).optional(),
  checks: z
    .array(z.object({ name: z.string(), optional: z.array(z.string()).optional(), run: method }))
    .optional(),
  programs: z.unknown().optional(),
  hasManyKeys: z.literal(true).optional(),
} satisfies Record<keyof Workload, z.ZodType>);

const example = "export const mine: Workload = { name, work, checks }; see docs/library.md";

/**
 * The workload that a user's module exports: `./my-workload.ts`, or `./my-workloads.ts#name` for one of
 * several. Throws InputError if there is none. An error in its code later becomes an InputError with file and
 * line, too.
 */
export async function importWorkload(name: string): Promise<Workload> {
  const { file, wanted } = splitModuleName(name);
  const path = shownPath(resolve(file));
  const { exported } = await importModule(resolve(file), "a workload");
  // A workload may be exported twice, by its name and as the default. An export with only `checks` counts
  // too, so that a misspelt `work` is reported.
  const workloads = [...new Set(Object.values(exported))]
    .filter((value) => isRecord(value) && ("work" in value || "checks" in value))
    .map((value) => validWorkload(value, path))
    .filter((workload) => wanted === undefined || workload.name === wanted);
  const [only, second] = workloads;
  if (only === undefined)
    throw new InputError(
      `${path}: exports no workload${wanted === undefined ? "" : ` '${wanted}'`}`,
      `expected: ${example}`,
    );
  if (second === undefined) return withLocatedErrors(only, path);
  const names = workloads.map((workload) => `${path}#${workload.name}`);
  throw new InputError(`${path}: exports several workloads`, `choose one: ${names.join(", ")}`);
}

/**
 * Throws InputError for a field that is missing, unknown or of the wrong type. A misspelt `checks` would
 * check nothing.
 */
export function validWorkload(value: unknown, where: string): Workload {
  const parsed = workloadSchema.safeParse(value);
  if (parsed.success) return value as Workload;
  throw new InputError(`${where}: ${firstIssue(parsed.error)}`, `expected: ${example}`);
}

/** A session calls back from the network's code, where an error would be ours. This makes it one of `work`. */
function withCallbackErrors(work: Workload["work"]): Workload["work"] {
  return function (this: Workload, worker, options) {
    const failure = Promise.withResolvers<never>();
    const guarded =
      (callback: (...given: unknown[]) => unknown) =>
      (...given: unknown[]): void =>
        void Promise.try(callback, ...given).catch(failure.reject);
    const session: Worker["session"] = (given = {}) => {
      const entries = Object.entries(given).map(([name, value]) => [
        name,
        typeof value === "function" ? guarded(value as never) : value,
      ]);
      return worker.session(Object.fromEntries(entries) as typeof given);
    };
    return Promise.race([work.call(this, { ...worker, session }, options), failure.promise]);
  };
}

/** Wraps each of the workload's functions, so that an error in it names the user's file and line. */
function withLocatedErrors(workload: Workload, path: string): Workload {
  const located =
    <Arguments extends unknown[], Result>(call: (...given: Arguments) => Result | Promise<Result>) =>
    async (...given: Arguments): Promise<Result> => {
      try {
        return await call.apply(workload, given);
      } catch (error) {
        // This is a failure of the environment, and not of the user's code.
        if (error instanceof OperationError) throw error;
        throw new InputError(
          `${placeOfError(error) ?? path}: ${messageOf(error)}`,
          "correct the workload",
          error,
        );
      }
    };
  const { setup, work, read, checks = [] } = workload;
  return {
    ...workload,
    ...(setup === undefined ? {} : { setup: located(setup) }),
    ...(read === undefined ? {} : { read: located(read) }),
    async work(worker, options) {
      const settle = await located(withCallbackErrors(work))(worker, options);
      return typeof settle === "function" ? located(settle) : undefined;
    },
    // A check may be an instance of a class. A spread would then miss a getter for `name`, and `run` needs
    // `this`.
    checks: checks.map((check) => ({ ...check, name: check.name, run: located(check.run.bind(check)) })),
  };
}
