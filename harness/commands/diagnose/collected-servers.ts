/*
 * Operators name their files in many ways, so we have to guess which ones belong to the same server. Each
 * file gets a "place": a path that stands for its server. `/a/zk1/zookeeper.log` and `/a/zk1.log.2` both have
 * the place `/a/zk1`.
 */
import { basename, dirname } from "node:path";
import type { GivenServer, ReadServerLog, SavedStatus } from "../../../checkers/index.ts";
import { placeOfServer } from "../../../clusters/index.ts";

/** What has been found of one server so far. */
export interface CollectedServer extends Pick<GivenServer, "disk"> {
  readonly place: string;
  readonly files: string[];
  log?: ReadServerLog;
  status?: SavedStatus;
  /** The place of its responses. Those of another place are not its own, however alike the names are. */
  statusPlace?: string;
}

/** Finds the server to which a file belongs. */
export class CollectedServers {
  readonly all: CollectedServer[];

  constructor(withDisks: CollectedServer[]) {
    this.all = withDisks;
  }

  /** The server with that place, name or myid, among those that `isFree` accepts; otherwise a new one. */
  findOrAdd(
    place: string,
    id: number | undefined,
    isFree: (server: CollectedServer) => boolean = () => true,
  ): CollectedServer {
    const number = lastNumberIn(place);
    // From the most reliable match to the least. The first that selects exactly one server decides.
    const matchers: readonly ((server: CollectedServer) => boolean)[] = [
      (server) => server.place === place,
      (server) => place.startsWith(`${server.place}/`) && server.disk !== undefined,
      (server) => shortName(server.place) === shortName(place),
      (server) => id !== undefined && (server.disk?.id ?? server.log?.id) === id,
      (server) => number !== undefined && lastNumberIn(server.place) === number,
    ];
    for (const matches of matchers) {
      const candidates = this.all.filter((server) => matches(server) && isFree(server));
      if (candidates.length === 1) return candidates[0]!;
    }

    const added: CollectedServer = { place, files: [] };
    this.all.push(added);
    return added;
  }
}

/** "alpha" for `/a/zookeeper-alpha`. */
function shortName(place: string): string {
  return basename(place).replace(/^zookeeper-(?=\D)/, "");
}

/** "2" for `/a/dc1-zk2-data`. */
function lastNumberIn(place: string): string | undefined {
  return /(\d+)\D*$/.exec(basename(place))?.[1];
}

/** `.log.2.gz` */
const extensions = /\.(log|out|txt|json|jsonl|srvr|stat|mntr|conf|gz)\b.*$/;
/** `-2024-05-01` with all that follows it, or a word for the content, such as `-mntr`. */
const dateOrContent =
  /[-_.]?\d{4}-\d\d-\d\d.*$|(^|[-_.])(srvr|stat|mntr|conf|voting_view|previous|json)(?=$|[-_.])/g;
/** Names that do not tell servers apart. */
const genericName = /^(|server|zookeeper|console|stdout|stderr|output|journal|syslog)$/;

/** The place of a log or a saved response: its folder, and the part of its name that can name a server. */
export function placeOfText(path: string): string {
  const stem = basename(path)
    .replace(extensions, "")
    .replaceAll(dateOrContent, "")
    .replace(/^[-_.]/, "");
  const folder = placeOfServer(dirname(path));
  return genericName.test(stem) ? folder : `${folder}/${stem}`;
}
