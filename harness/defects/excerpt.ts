import { existsSync, readdirSync } from "node:fs";
import { join } from "node:path";
import { readHistory } from "../../checkers/index.ts";
import { endOfTime, nsPerMs } from "../../checkers/support/time-units.ts";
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
import { parseStep } from "../schedules/step-text.ts";
import type { ScheduleStep } from "../schedules/step.ts";
import type { RunResult } from "../run/run-kind.ts";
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

/** These waits get no entry, because the messages show what they wait for. */
const omittedSteps: readonly ScheduleStep["do"][] = ["sleep", "await message", "await role", "await quiet"];

/** A line of the timeline before it is merged. Its time is on the history's clock, as all times here are. */
interface Moment {
  readonly timeMs: number;
  /** "L → A" for a message. A step has none. */
  readonly link?: string;
  readonly text: string;
}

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
  const beginMs = steps[0]?.timeMs ?? endOfTime;
  const endMs = stoppedNs / nsPerMs;
  const beforeSteps = messages.filter(({ timeMs }) => timeMs < beginMs);
  const during = messages.filter(({ timeMs }) => beginMs <= timeMs && timeMs <= endMs);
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

/** The messages in order, without pings. `zeroMs` is the history's time 0 on the clock of the record. */
function readMessages(directory: string, zeroMs: number): readonly MessageEvent[] {
  const file = join(directory, runFiles.messages);
  if (!existsSync(file)) return [];
  return readMessageRecord(file, ["PING"])
    .map((message) => ({ ...message, timeMs: message.timeMs - zeroMs }))
    .toSorted((one, other) => one.timeMs - other.timeMs);
}

/** When each step of the schedule began. */
function stepsIn(events: readonly Event[]): readonly Moment[] {
  const steps: Moment[] = [];
  // A step has several events with the same id. Only the first one counts.
  const seenIds = new Set<number>();
  for (const { id, plan, time } of faultEvents(events)) {
    const text = plan?.["step"];
    if (typeof text !== "string" || seenIds.has(id)) continue;
    seenIds.add(id);
    if (!omittedSteps.includes(parseStep(text).do)) steps.push({ timeMs: time / nsPerMs, text });
  }
  return steps;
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
  steps: readonly Moment[],
  messages: readonly MessageEvent[],
  letters: ReadonlyMap<string, string>,
): readonly ExcerptEntry[] {
  const nameOf = (server: number): string => letters.get(serverName(server)) ?? serverName(server);
  // An entry of the record without a type is about the connection itself.
  const all = messages.filter(({ port, type }) => port === quorumPort && type !== undefined);
  const shown = all.length <= messagesMax ? all : withoutOrdinaryWrites(all);
  const ofMessages = shown.map((message): Moment => ({
    timeMs: message.timeMs,
    link: `${nameOf(message.from)} → ${nameOf(message.to)}`,
    text: describeMessage(message),
  }));

  const merged = mergeByLink([...steps, ...ofMessages].toSorted((one, other) => one.timeMs - other.timeMs));
  const kept = merged.slice(0, entriesMax);

  const omissions: string[] = [];
  if (shown.length < all.length) omissions.push(`${all.length - shown.length} messages of the broadcast`);
  if (kept.length < merged.length) omissions.push(`${merged.length - kept.length} later entries`);
  if (omissions.length > 0)
    kept.push({ timeMs: kept.at(-1)?.timeMs ?? 0, text: `(left out: ${omissions.join(", and ")})` });
  return kept.map(toEntry);
}

/** A report gives times in seconds, with two decimals. */
function toEntry({ timeMs, ...rest }: Moment): ExcerptEntry {
  return { seconds: Math.round(timeMs / 10) / 100, ...rest };
}

/**
 * Drops the messages of ordinary writes, unless the schedule has interfered with them. The record has a held
 * message twice, when it is held and when it passes, and both are kept.
 */
function withoutOrdinaryWrites(messages: readonly MessageEvent[]): readonly MessageEvent[] {
  const idOf = ({ link, from, position }: MessageEvent): string => `${link} ${from} ${position}`;
  const disturbed = new Set(messages.filter(({ action }) => action !== "pass").map(idOf));
  return messages.filter((message) => disturbed.has(idOf(message)) || !isBroadcast(message));
}

function mergeByLink(moments: readonly Moment[]): readonly Moment[] {
  const merged: Moment[] = [];
  for (const moment of moments) {
    const last = merged.at(-1);
    // Steps have no link, and are never merged.
    if (last?.link !== undefined && last.link === moment.link)
      merged[merged.length - 1] = { ...last, text: `${last.text}, ${moment.text}` };
    else merged.push(moment);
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
