import { useEffect, useState } from "preact/hooks";
import { messageOf } from "../../../../model/errors.ts";
import { unknownZxid } from "../history/operations.ts";
import type { RunManifest } from "../../../store/manifest.ts";
import type { Listing } from "../../common/data.ts";
import { store } from "../../common/store.ts";
import type { History } from "../history/history.ts";
import type { Arrow, Band } from "../timeline/bands.ts";
import type { Signs } from "./deaths.ts";
import { messagesIn } from "./messages.ts";
import { serverBand, type ServerLogText, withLeaders, withPausesApart } from "./server-bands.ts";

/** What is known of a run besides its history. */
export interface RunFiles {
  readonly listing: Listing;
  /** Undefined for a history that was checked without a run. */
  readonly manifest: RunManifest | undefined;
}

/** The ensemble's side of the run. Times are ns since the run's start. */
export interface Servers {
  readonly bands: readonly Band[];
  /** Without pings. */
  readonly messages: readonly Arrow[];
  /** Sentences about what could not be read. */
  readonly problems: readonly string[];
  /** True until the files are read. */
  readonly isLoading?: true;
}

const nothing: Servers = { bands: [], messages: [], problems: [] };

/** Reads the servers' logs and the messages between them, if the run kept them. */
export function useServers({ listing, manifest }: RunFiles, history: History): Servers {
  const [servers, setServers] = useState<Servers>({ ...nothing, isLoading: true });
  useEffect(() => {
    let isOver = false;
    const load = async (): Promise<void> => {
      const read = await readServers({ listing, manifest }, history);
      if (!isOver) setServers(read);
    };
    void load();
    return () => {
      isOver = true;
    };
  }, [listing, manifest, history]);
  return servers;
}

async function readServers({ listing, manifest }: RunFiles, history: History): Promise<Servers> {
  if (manifest === undefined) return nothing;
  const { messagesZeroMs, cluster } = manifest;
  const { id } = listing.entry;
  const { others, originNs, spanNs } = history.read;
  const problems: string[] = [];
  // A file that cannot be read becomes a problem, and the others are still shown.
  const attempt = async <T>(path: string, read: (text: string) => T | Promise<T>): Promise<T | undefined> => {
    try {
      return await read(await store.text(id, path));
    } catch (error) {
      problems.push(`${path}: ${messageOf(error)}`);
      return undefined;
    }
  };
  const bands: Band[] = [];
  for (const { path, ...log } of serverLogFiles({ listing, manifest })) {
    const signs = signsOf(log.server, manifest, history);
    const band = await attempt(path, (text) => serverBand({ ...log, text }, others, history.read, signs));
    if (band !== undefined) bands.push(band);
  }
  // Modelled peers have no logs, but their messages need rows.
  for (const label of manifest.episodes === undefined ? [] : cluster.servers)
    if (!bands.some((band) => band.label === label)) bands.push({ label, spans: [], moments: [] });
  bands.sort((one, other) => one.label.localeCompare(other.label, "en", { numeric: true }));

  let allArrows: readonly Arrow[] = [];
  if (messagesZeroMs !== undefined && listing.files.some(({ path }) => path === "messages.log")) {
    const toRunNs = (timeMs: number): number => (timeMs - messagesZeroMs) * 1e6 - originNs;
    allArrows = (await attempt("messages.log", (text) => messagesIn(text, toRunNs, cluster.servers))) ?? [];
  }
  // Messages from before the run are not drawn, but they name the first leader.
  const messages = allArrows.filter(({ timeNs }) => timeNs >= 0 && timeNs <= spanNs);
  return { bands: withLeaders(bands, allArrows).map(withPausesApart), messages, problems };
}

function signsOf(server: string, { verdicts }: RunManifest, history: History): Omit<Signs, "kills"> {
  const { operations, servers, read } = history;
  const number = servers.indexOf(server);
  return {
    foundDownNs: verdicts
      .flatMap(({ findings = [] }) => findings)
      .filter(({ kind, blame }) => kind === "server-down" && "all" in blame && blame.all.includes(server))
      .map(({ timeNs }) => (timeNs === undefined ? read.spanNs : timeNs - read.originNs)),
    lastResponseBefore(timeNs) {
      let lastNs = -Infinity;
      for (let row = 0; row < operations.count; row++) {
        const isResponse = operations.server(row) === number && operations.zxid[row] !== unknownZxid;
        if (isResponse && operations.end(row) < timeNs) lastNs = Math.max(lastNs, operations.end(row));
      }
      return lastNs;
    },
  };
}

type ServerLogFile = Omit<ServerLogText, "text"> & { readonly path: string };

/** The servers' log files; none if the manifest does not relate their clock to that of the history. */
export function serverLogFiles({ listing, manifest }: RunFiles): readonly ServerLogFile[] {
  const zeroMs = manifest?.logsZeroMs;
  if (zeroMs === undefined) return [];
  const kind = manifest?.cluster.kind === "embedded" ? "embedded" : "zookeeper";
  return listing.files.flatMap(({ path, bytes }) => {
    const [, server] = /^servers\/([^/]+)\/server\.log$/.exec(path) ?? [];
    return server === undefined || bytes === 0 ? [] : [{ path, server, kind, zeroMs }];
  });
}
