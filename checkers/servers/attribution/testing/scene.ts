import {
  type Event,
  type Finding,
  type FindingKind,
  type AutomaticRepair,
  type ServerDisk,
  faultEventDraft,
  parseZxid,
} from "../../../../model/index.ts";
import { describeFinding } from "../../../verdicts/sentences/index.ts";
import { readServerLines } from "../../server-logs/index.ts";
import { type Verdict, outcomeOfSeverity } from "../../../verdicts/verdict.ts";
import { type CauseEvidence, attribute } from "../index.ts";

/** What happens, by the second. */
type Timeline<What> = { readonly [second: number]: What };

/** The evidence of a run with three servers, as a test writes it. */
export interface Scene {
  /** 3.9.6 by default; null if the logs do not name it. */
  readonly release?: string | null;
  readonly s1?: Timeline<string>;
  readonly s2?: Timeline<string>;
  readonly s3?: Timeline<string>;
  readonly history?: Timeline<Omit<Event, "index" | "time">>;
  readonly fixed?: readonly string[];
  readonly disks?: readonly ServerDisk[];
  readonly repairs?: readonly AutomaticRepair[];
}

const hex = (zxid: string): string => `0x${parseZxid(zxid).toString(16)}`;
const diskError = (...frames: readonly string[]): string =>
  [
    "Unexpected exception",
    "java.io.IOException: No space left on device",
    ...frames.map((frame) => `\tat org.apache.zookeeper.server.${frame}(X.java:1)`),
  ].join("\n");

type Line =
  | "starts"
  | "looks"
  | "leads"
  | "joined"
  | "cutOff"
  | "wroteEpoch"
  | "logFails"
  | "syncFails"
  | "epochFails";

/** The parts of log lines by which we recognise them. */
export const logs: { readonly [name in Line]: string } & {
  readonly [name in "votes" | "diff" | "snap"]: (zxid: string) => string;
} = {
  starts: "Starting quorum peer",
  looks: "LOOKING",
  leads: "Have quorum of supporters, sids: []; starting up",
  joined: "Learner received UPTODATE",
  cutOff:
    "Exception\njava.io.EOFException\n\tat org.apache.zookeeper.server.Learner.syncWithLeader(X.java:1)",
  wroteEpoch: "Set the current epoch to 2",
  logFails: diskError("FileTxnLog.commit", "SyncRequestProcessor.flush"),
  syncFails: diskError("FileTxnLog.commit", "Learner.syncWithLeader"),
  epochFails: diskError("QuorumPeer.setAcceptedEpoch"),
  votes: (zxid) => `New election. My id = 3, proposed zxid=${hex(zxid)}`,
  diff: (zxid) => `Getting a diff from the leader ${hex(zxid)}`,
  snap: (zxid) => `Getting a snapshot from leader ${hex(zxid)}`,
};

export function repaired(
  server: string,
  fields: Partial<AutomaticRepair> = {},
): Omit<Event, "index" | "time"> {
  const repair: AutomaticRepair = { server, kind: "refusal", isEmptied: true, summary: "", ...fields };
  return faultEventDraft({ family: "disk-full", id: 0, action: "finding", repair });
}

export async function evidenceOf(scene: Scene): Promise<CauseEvidence> {
  const { release = "3.9.6", history = {}, disks, fixed, repairs } = scene;
  const zeroMs = Date.UTC(2026, 0, 1);
  const read = (["s1", "s2", "s3"] as const).map(async (server) => {
    const first = release === null ? "Hello" : `Server environment:zookeeper.version=${release}`;
    const lines = Object.entries({ 0: first, ...scene[server] }).flatMap(([second, text]) => {
      const time = new Date(zeroMs + 1000 * Number(second)).toISOString().slice(0, 19).replace("T", " ");
      // A line may bring its own "[thread:class@line] - ".
      const head = text.startsWith("[") ? "- WARN " : "INFO X -";
      return `${time},000 [myid:${server[1]}] ${head} ${text}`.split("\n");
    });
    return (await readServerLines(lines, { server }))!;
  });
  const events = Object.entries(history).map(([second, draft], index) => ({
    ...draft,
    index,
    time: Number(second) * 1e9,
  }));
  return { events, logs: await Promise.all(read), zeroMs, disks, fixed, repairs };
}

/**
 * A violation on "s1", on "s1 and s2", on "s1 or s2", or on "" if the check cannot tell. `zxids` is "1:7" or
 * "1:7-1:9".
 */
export function found(
  kind: FindingKind,
  on: string,
  { at, zxids, ...fields }: Partial<Finding> & { readonly at?: number; readonly zxids?: string } = {},
): Finding {
  const servers = on.match(/s\d/g) ?? [];
  const [zxid, lastZxid] = zxids?.split("-").map(parseZxid) ?? [];
  return {
    kind,
    severity: "violation",
    blame: on === "" || on.includes("or") ? { oneOf: servers } : { all: servers },
    ...(at === undefined ? {} : { timeNs: at * 1e9 }),
    ...(zxid === undefined ? {} : { zxid }),
    ...(lastZxid === undefined ? {} : { lastZxid }),
    events: [],
    details: { case: "other", text: `${kind} on ${on}` },
    ...fields,
  };
}

/** A verdict as a check makes it. The worst finding comes first. */
export function verdictOn(...findings: readonly [Finding, ...Finding[]]): Verdict {
  const [{ kind, severity }] = findings;
  const summary = describeFinding(findings[0]);
  const verdict = outcomeOfSeverity[severity];
  const violation = verdict === "violated" ? { violation: { summary, events: [] } } : {};
  return { name: kind, verdict, detail: summary, findings, ...violation };
}

/** The cause of the last finding, by its short id; "new" if it has none. */
export async function causeOfLast(scene: Scene, ...findings: readonly Finding[]): Promise<string> {
  const verdicts = attribute(
    findings.map((each) => verdictOn(each)),
    await evidenceOf(scene),
  );
  return verdicts.at(-1)!.findings![0]!.causes?.join(" or ").replaceAll("ZOOKEEPER-", "") ?? "new";
}
