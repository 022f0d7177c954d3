import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { readHistory } from "../../checkers/index.ts";
import { endOfTime } from "../../checkers/time-units.ts";
import { readMessageRecord, readServerDisks } from "../../clusters/index.ts";
import {
  type Event,
  type MessageEvent,
  counterOf,
  faultEvents,
  formatZxid,
  serverName,
} from "../../model/index.ts";
import { type RunExcerpt, type ExcerptEntry, runFiles } from "../../results/index.ts";
import type { RunResult } from "../run/run.ts";
import { finalDisk } from "./final-disk.ts";

/*
 * Condenses a run that has reproduced a defect into what a bug report needs: each server's disk at the end,
 * and a timeline of the schedule's steps and the messages between the servers, such as
 *
 *     4.10          write at L
 *     4.11  L → A   PROPOSAL 1:5, COMMIT 1:5 (held)
 *     4.30          kill L
 */

/** Above this number of messages, the excerpt omits those of ordinary writes. */
const messagesMax = 100;
const entriesMax = 150;
const quorumPort = 2888;

/** The part of a run that a report quotes. `on` names the release or the setting that it ran on. */
export async function excerptOf(
  { directory, history, manifest }: RunResult,
  on: string,
  symptom: readonly string[],
): Promise<RunExcerpt> {
  const { messagesZeroMs = 0, stoppedNs = endOfTime, cluster } = manifest;
  const messages = readMessages(directory, messagesZeroMs);
  const steps = stepsIn((await readHistory(history, "zabcheck")).events);

  // The timeline begins with the first step. Earlier messages only show who was the leader at that moment.
  const beginMs = steps[0] === undefined ? endOfTime : 1000 * steps[0].seconds;
  const beforeSteps = messages.filter(({ timeMs }) => timeMs < beginMs);
  const during = messages.filter(({ timeMs }) => timeMs >= beginMs && timeMs <= stoppedNs / 1e6);
  const letters = assignLetters(cluster.servers, beforeSteps);

  const folder = join(directory, runFiles.servers);
  const disks = existsSync(folder)
    ? readServerDisks(readdirSync(folder).map((name) => join(folder, name)))
    : [];
  return {
    on,
    symptom,
    timeline: timelineOf(steps, during, letters),
    servers: disks.map((disk) => finalDisk(disk, letters.get(disk.name))),
  };
}

/** The messages in order, on the history's clock. `zeroMs` is the history's time 0 on their own clock. */
function readMessages(directory: string, zeroMs: number): readonly MessageEvent[] {
  const file = join(directory, runFiles.messages);
  if (!existsSync(file)) return [];
  return readMessageRecord(file, ["PING"])
    .map((message) => ({ ...message, timeMs: message.timeMs - zeroMs }))
    .toSorted((one, other) => one.timeMs - other.timeMs);
}

/** The steps of the schedule, without those waits that the messages show anyway. */
function stepsIn(events: readonly Event[]): readonly ExcerptEntry[] {
  // A step has several events. Only its first one becomes an entry.
  const begun = new Set<number>();
  return faultEvents(events).flatMap(({ id, plan, time }) => {
    const text = plan?.["step"];
    if (typeof text !== "string" || begun.has(id)) return [];
    begun.add(id);
    const isPlainWait = text.startsWith("wait ") && !/^wait for (answer|break)/.test(text);
    if (isPlainWait) return [];
    return [{ seconds: time / 1e9, text }];
  });
}

/**
 * Names the servers as a schedule does: L is the last leader before the first step, and the others are A, B
 * and so on.
 */
function assignLetters(
  servers: readonly string[],
  before: readonly MessageEvent[],
): ReadonlyMap<string, string> {
  // Only an established leader sends UPTODATE.
  const leader = before.findLast(({ type }) => type === "UPTODATE");
  if (leader === undefined) return new Map();
  const name = serverName(leader.from);
  const others = servers.filter((server) => server !== name);
  const letters = new Map([[name, "L"]]);
  for (const [index, server] of others.entries())
    letters.set(server, String.fromCodePoint("A".codePointAt(0)! + index));
  return letters;
}

/**
 * Merges steps and messages. Messages that follow each other on one link share an entry. Exported for tests.
 */
export function timelineOf(
  steps: readonly ExcerptEntry[],
  messages: readonly MessageEvent[],
  letters: ReadonlyMap<string, string>,
): readonly ExcerptEntry[] {
  const nameOf = (server: number): string => letters.get(serverName(server)) ?? serverName(server);
  const quorumMessages = messages
    .filter(({ port }) => port === quorumPort)
    .filter(({ type }) => type !== undefined && type !== "PING");
  const shownEvents =
    quorumMessages.length <= messagesMax ? quorumMessages : withoutOrdinaryWrites(quorumMessages);
  const entries = shownEvents.map((message): ExcerptEntry => ({
    seconds: message.timeMs / 1000,
    link: `${nameOf(message.from)} → ${nameOf(message.to)}`,
    text: describeMessage(message),
  }));

  const merged = mergeByLink([...steps, ...entries].toSorted((one, other) => one.seconds - other.seconds));

  const notes: string[] = [];
  if (shownEvents.length < quorumMessages.length)
    notes.push(`${quorumMessages.length - shownEvents.length} messages of the broadcast`);
  if (merged.length > entriesMax) notes.push(`${merged.length - entriesMax} later entries`);
  const keptEntries = merged.slice(0, entriesMax);
  const seconds = keptEntries.at(-1)?.seconds ?? 0;
  return notes.length === 0
    ? keptEntries
    : [...keptEntries, { seconds, text: `(left out: ${notes.join(", and ")})` }];
}

/**
 * Drops the messages of ordinary writes, unless the schedule has interfered with them. A held message has
 * two events, one when it is held and one when it passes, and both are kept.
 */
function withoutOrdinaryWrites(events: readonly MessageEvent[]): readonly MessageEvent[] {
  const messageId = ({ link, from, position }: MessageEvent): string => `${link} ${from} ${position}`;
  const disturbed = new Set(events.filter(({ action }) => action !== "pass").map(messageId));
  return events.filter((event) => disturbed.has(messageId(event)) || !isBroadcast(event));
}

function mergeByLink(entries: readonly ExcerptEntry[]): readonly ExcerptEntry[] {
  const merged: ExcerptEntry[] = [];
  for (const entry of entries) {
    const last = merged.at(-1);
    // Steps have no link, and are never merged.
    if (last?.link !== undefined && last.link === entry.link)
      merged[merged.length - 1] = { ...last, text: `${last.text}, ${entry.text}` };
    else merged.push({ ...entry, seconds: Math.round(entry.seconds * 100) / 100 });
  }
  return merged;
}

/** True for the messages of ordinary writes. */
function isBroadcast({ type, zxid = "0" }: MessageEvent): boolean {
  // The ACK of NEWLEADER has a zxid such as 2:0, which is no transaction.
  const isOfNewLeader = type === "ACK" && counterOf(Number.parseInt(zxid, 16)) === 0;
  const types = ["REQUEST", "PROPOSAL", "ACK", "COMMIT", "INFORM", "SYNC"];
  return types.includes(type ?? "") && !isOfNewLeader;
}

function describeMessage({ type, action, zxid }: MessageEvent): string {
  // A message without a zxid has -1 in its place, which is 16 times "f" in hex.
  const hasZxid = zxid !== undefined && !/^f{16}$/.test(zxid);
  const text = hasZxid ? `${type} ${formatZxid(Number.parseInt(zxid, 16))}` : `${type}`;
  if (action === "pass") return text;
  return `${text} (${action === "hold" ? "held" : action})`;
}
