import { type Event, Random, serverTraits, ZnodeTree } from "../../../../../model/index.ts";
import { describeFinding } from "../../../../verdicts/sentences/index.ts";
import { checkZookeeper, type ZookeeperOptions } from "../../check.ts";
import { HistoryWindow } from "../../partial/window.ts";
import { legalSteps, randomMoves } from "./random-scripts.ts";
import { ScriptedHistory } from "./scripted-history.ts";

type View = readonly [name: string, events: readonly Event[], options: ZookeeperOptions];

const partial = { hasOneClock: true };

/** The model of an old release imitates these defects, so they are true findings. */
const imitatedDefects: ReadonlySet<string> = new Set(["half-removed-watch"]);

/** Checks every view of one random legal script. Returns the first violation with its script, if any. */
export function findFalseAlarm(seed: number): string | undefined {
  const random = new Random(seed);
  const release = random.pick(["3.8.6", "3.9.6"]);
  const unseen = random.pick(["none", "first", "any"] as const);
  const steps = legalSteps(randomMoves(random, unseen), release).flat();
  for (const [name, events, options] of viewsOf(steps, release, unseen, random)) {
    const alarm = checkZookeeper(events, { ...options, isInWireOrder: random.chance(0.5) })
      .flatMap(({ findings = [] }) => findings)
      .find(({ severity, kind }) => severity === "violation" && !imitatedDefects.has(kind));
    if (alarm !== undefined) return [`${name} on ${release}: ${describeFinding(alarm)}`, ...steps].join("\n");
  }
  return undefined;
}

function* viewsOf(
  steps: readonly string[],
  release: string,
  unseen: string,
  random: Random,
): Generator<View> {
  const { events, ensemble } = new ScriptedHistory(steps, release);
  const log = { transactions: ensemble.log, tree: new ZnodeTree() };
  const traits = [serverTraits(release)];
  if (unseen !== "any") yield ["whole", events, {}];
  if (unseen === "none") {
    yield ["whole with traits", events, { traits }];
    yield ["whole with its log", events, { traits, log: { ...log, isFinal: true, hasRequestOrder: true } }];
    yield ["beginning", events.slice(0, random.between(0, events.length)), {}];
  }
  yield ["end", cutBefore(random.between(2, events.length + 2), events), {}];
  yield ["capture", events, { partial }];
  yield ["capture with the log", events, { partial, log }];
  const purged = random.between(0, 5);
  const transactions = ensemble.log.slice(purged, random.between(5, 15));
  const tree = random.chance(0.5) ? new ZnodeTree() : undefined;
  for (const { header, body } of ensemble.log.slice(0, purged)) tree?.apply(header, body);
  yield ["capture with a part of the log", events, { partial, log: { transactions, tree } }];
  if (unseen === "none") {
    const rest = { transactions: ensemble.log.slice(purged), tree, isFinal: true, hasRequestOrder: true };
    yield ["whole with a purged log", events, { traits, log: rest }];
  }
  yield ["one server", events.filter(({ server }) => server === "s2"), { partial }];

  const window = new HistoryWindow(random.pick([16, 40, 80]));
  for (const event of events) {
    window.add(event);
    if (!random.chance(0.1) && event !== events.at(-1)) continue;
    yield ["window", window.events, random.chance(0.3) ? { partial, log } : { partial }];
    yield ["preview", window.newest(window.events.length * 0.9), { partial }];
    window.forget();
  }
}

/** The events from this position on, without the responses to earlier requests. */
function cutBefore(position: number, events: readonly Event[]): readonly Event[] {
  const begun = new Set<Event["process"]>();
  return events.slice(position).filter(({ type, process }) => {
    if (type === "invoke") begun.add(process);
    return typeof process !== "number" || begun.has(process);
  });
}
