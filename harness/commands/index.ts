import type { Command } from "commander";

/** Commands by name. Each entry loads the function that adds the command, with its options, to the program. */
export interface Commands {
  readonly [name: string]: () => Promise<(program: Command) => void>;
}

/**
 * The commands, in the order of `zabcheck --help`. Only the command that was called is loaded, and its implementation only
 * when it runs, so that `zabcheck check` starts at once.
 */
export const commands: Commands = {
  explore: async () => (await import("./explore/options.ts")).addExplore,
  run: async () => (await import("./run/options.ts")).addRun,
  check: async () => (await import("./check/options.ts")).addCheck,
  "check-logs": async () => (await import("./check-logs/check-logs.ts")).addCheckLogs,
  validate: async () => (await import("./validate.ts")).addValidate,
  replay: async () => (await import("./replay/options.ts")).addReplay,
  shrink: async () => (await import("./shrink/options.ts")).addShrink,
  report: async () => (await import("./report.ts")).addReport,
  serve: async () => (await import("./serve/options.ts")).addServe,
  embedded: async () => (await import("./embedded/options.ts")).addEmbedded,
  demo: async () => (await import("./demo/options.ts")).addDemo,
  models: async () => (await import("./models.ts")).addModels,
  defects: async () => (await import("./defects/options.ts")).addDefects,
  museum: async () => (await import("./museum/options.ts")).addMuseum,
  confirm: async () => (await import("./confirm/options.ts")).addConfirm,
  hunt: async () => (await import("./hunt/options.ts")).addHunt,
  faults: async () => (await import("./faults/options.ts")).addFaults,
  image: async () => (await import("./image.ts")).addImage,
  clean: async () => (await import("./clean.ts")).addClean,
};
