import type { Migration } from "./migrations/edit.ts";
import { migrateEpisodesOfRun, migrateKeptEpisodes } from "./migrations/episodes.ts";
import { migrateManifest } from "./migrations/manifest.ts";
import { migrateJournalLine, migrateNightlyRun, migrateSummary } from "./migrations/nightly.ts";
import { migratePlan } from "./migrations/options.ts";
import { migrateTriage } from "./migrations/triage.ts";

/** The versions that this zabcheck writes. */
export const formatVersions = {
  history: 1,
  manifest: 3,
  "nightly run": 3,
  "nightly summary": 3,
  "job coverage": 1,
  trace: 1,
  episode: 1,
  checkpoint: 2,
  columns: 3,
} as const;

type VersionedName = keyof typeof formatVersions;

/** People write the first three. A journal grows across releases, when a nightly run is resumed. */
export type StoredFormatName =
  | VersionedName
  | "plan"
  | "schedule"
  | "triage file"
  | "journal line"
  | "kept episodes";

export interface StoredFormat {
  /** The field with a file's version, and the versions that open. Absent if files have none. */
  readonly version?: { readonly field: string; readonly oldest: number; readonly current: number };
  /**
   * The oldest first. Each gets the files up to version `upTo`. Without that, it gets all files, and must
   * recognize its form.
   */
  readonly migrations: readonly { readonly upTo?: number; readonly migrate: Migration }[];
}

function versioned(name: VersionedName, field: string, oldest: number): Pick<StoredFormat, "version"> {
  return { version: { field, oldest, current: formatVersions[name] } };
}

export const storedFormats: { readonly [name in StoredFormatName]: StoredFormat } = {
  history: { ...versioned("history", "version", 1), migrations: [] },
  // Version 2 has had two forms.
  manifest: {
    ...versioned("manifest", "formatVersion", 2),
    migrations: [
      { upTo: 2, migrate: migrateManifest },
      { upTo: 2, migrate: migrateEpisodesOfRun },
    ],
  },
  "nightly run": {
    ...versioned("nightly run", "formatVersion", 2),
    migrations: [{ upTo: 2, migrate: migrateNightlyRun }],
  },
  "nightly summary": {
    ...versioned("nightly summary", "formatVersion", 2),
    migrations: [{ upTo: 2, migrate: migrateSummary }],
  },
  "job coverage": { ...versioned("job coverage", "formatVersion", 1), migrations: [] },
  "journal line": { migrations: [{ migrate: migrateJournalLine }] },
  "kept episodes": { migrations: [{ migrate: migrateKeptEpisodes }] },
  trace: { ...versioned("trace", "formatVersion", 1), migrations: [] },
  episode: { ...versioned("episode", "formatVersion", 1), migrations: [] },
  checkpoint: { ...versioned("checkpoint", "formatVersion", 2), migrations: [] },
  // A cache: without it, the page reads the history itself.
  columns: { ...versioned("columns", "version", formatVersions.columns), migrations: [] },
  plan: { migrations: [{ migrate: migratePlan }] },
  schedule: { migrations: [] },
  "triage file": { migrations: [{ migrate: migrateTriage }] },
};
