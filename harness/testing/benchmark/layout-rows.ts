import type { Event, Json, Random } from "../../../model/index.ts";
import { type SoundObject, soundHistory } from "../../commands/check/testing/sound-histories.ts";
import { type Notation, layouts, piecesOf } from "./layouts.ts";
import { type Row, fileInPieces, zabcheck } from "./row.ts";

/* One history in each layout. */

const operationsPerKey = 200;
const refused = "refused";

/** As in Jepsen's tests: ten clients read, write and compare-and-set one key after the other. */
function casRegisters(size: number, random: Random): readonly Event[] {
  const held = new Map<Json, Json>();
  const object: SoundObject = {
    ask(_client, _last, fresh) {
      const f = random.pick(["read", "write", "cas"]);
      const argument =
        f === "read" ? null : f === "write" ? random.below(5) : [random.below(5), random.below(5)];
      return { f, value: [Math.floor(fresh / operationsPerKey), argument] };
    },
    apply({ f, value }) {
      const [key, argument] = value as readonly [Json, Json];
      if (f === "read") return [key, held.get(key) ?? null];
      const [expected, next] = Array.isArray(argument) ? (argument as Json[]) : [held.get(key), argument];
      if (held.get(key) !== expected) return [refused, value];
      held.set(key, next!);
      return value;
    },
  };
  return soundHistory(object, size, random, { clients: 10, unanswered: 0.5 }).map((event) => {
    const [first, value] = event.value as readonly [Json, Json];
    return first === refused ? { ...event, type: "fail", value } : event;
  });
}

export const layoutRows: readonly Row[] = (["edn", "json"] as const).flatMap((notation: Notation) =>
  Object.entries(layouts).map(([name, draw]): Row => ({
    name: `check, layouts of ${notation}, ${name}: operations`,
    family: `layouts of ${notation}`,
    size: 10_000,
    prepare(size, random) {
      const pieces = piecesOf(casRegisters(size, random.fork("events")), notation, draw(random.fork(name)));
      const history = fileInPieces(`history.${notation}`, (write) => Iterator.from(pieces).forEach(write));
      return zabcheck("check", history, "--as", "cas-register");
    },
    porcupine: (command) => [notation, command[2]!],
  })),
);
