import type { ComponentChild } from "preact";
import { useLayoutEffect, useState } from "preact/hooks";
import type { Picture } from "../../../model/index.ts";
import type { Storyboard } from "../../election/index.ts";
import { useSize } from "../common/size.ts";
import { RoleTag } from "../common/state-picture.tsx";
import { Data, visible } from "../common/text.tsx";
import { Diagram } from "./diagram.tsx";
import type { DiagramRow } from "./path.ts";
import "./steps.css";

/** Below this width in pixels, a lane has room only for its name. */
const wideLaneMin = 92;

/**
 * The steps of a path in words, and the diagram beside them. They share their rows, so they stay in step. `head` stands
 * above the words, beside the names of the lanes.
 */
export function Steps({
  board,
  rows,
  step,
  chooseRow,
  head,
}: {
  readonly board: Storyboard;
  readonly rows: readonly DiagramRow[];
  readonly step: number;
  readonly chooseRow: (row: number) => void;
  readonly head: ComponentChild;
}): ComponentChild {
  const { lanes, frames, marked } = board;
  const pictures = frames.map(({ picture }) => picture);
  const things = marked.filter((name) => !lanes.includes(name));
  const [list, listSize] = useSize<HTMLOListElement>();
  const [room, { width }] = useSize<HTMLDivElement>();
  const [tops, setTops] = useState<readonly number[]>([]);
  useLayoutEffect(() => {
    const lines = [...list.current!.children] as HTMLElement[];
    setTops([
      ...lines.map(({ offsetTop }) => offsetTop),
      lines.at(-1)!.offsetTop + lines.at(-1)!.offsetHeight,
    ]);
  }, [board, rows.length, listSize]);
  useLayoutEffect(() => {
    const scroller = list.current!.closest(".steps")!;
    const line = list.current!.querySelector<HTMLElement>("[aria-current]");
    if (step === frames.length - 1) scroller.scrollTop = scroller.scrollHeight;
    else line?.scrollIntoView({ block: "nearest" });
  }, [step, tops]);
  return (
    <div class="steps" style={{ "--lanes": Math.max(1, lanes.length), "--rows": rows.length }}>
      <div class="steps-head">
        {head}
        <div class="lanes">
          {lanes.map((lane) => {
            const part =
              width / lanes.length < wideLaneMin
                ? undefined
                : pictures[step]?.find(({ name }) => name === lane);
            return (
              <div key={lane} title={visible(lane)}>
                <b>{visible(lane) || "system"}</b>
                {part?.epoch === undefined ? null : <small> epoch {part.epoch}</small>}
                <div>{part === undefined ? null : <RoleTag part={part} />}</div>
              </div>
            );
          })}
        </div>
      </div>
      <div class="steps-body">
        <ol ref={list}>
          {rows.map((row, index) => (
            <li
              key={index}
              class={"remark" in row ? `remark ${row.tone}` : "isAlone" in row && row.isAlone ? "alone" : ""}
            >
              {"isGap" in row ? null : "remark" in row ? (
                <span>
                  <Data text={row.remark} />
                </span>
              ) : (
                <button
                  type="button"
                  class={frames[row.step]!.isFault ? "fault" : ""}
                  title={visible(frames[row.step]!.title)}
                  aria-current={row.step === step ? "step" : undefined}
                  onClick={() => chooseRow(index)}
                >
                  <b>{row.step}</b>
                  <span>
                    <Data text={frames[row.step]!.text.slice(0, 600)} max={600} marked={things} />
                  </span>
                </button>
              )}
            </li>
          ))}
        </ol>
        <div class="diagram" ref={room}>
          {tops.length === rows.length + 1 ? (
            <Diagram board={board} rows={rows} step={step} geometry={{ width, tops }} />
          ) : null}
        </div>
      </div>
      <Legend
        pictures={pictures}
        lanes={lanes}
        hasFaults={frames.some(({ isFault }) => isFault)}
        hasCulprits={things.length < marked.length}
      />
    </div>
  );
}

/** What the colours and the marks of the lanes mean. */
function Legend({
  pictures,
  lanes,
  hasFaults,
  hasCulprits,
}: {
  readonly pictures: readonly Picture[];
  readonly lanes: readonly string[];
  readonly hasFaults: boolean;
  readonly hasCulprits: boolean;
}): ComponentChild {
  const parts = pictures.flat().filter(({ name, tone }) => lanes.includes(name) && tone !== undefined);
  return (
    <p class="legend">
      {[...Map.groupBy(parts, ({ tone }) => tone)].map(([tone, same]) => (
        <span key={tone}>
          <i class={`tone-${tone}`} />
          {visible([...new Set(same.map(({ role }) => role))].join(", "))}
        </span>
      ))}
      {parts.some(({ epoch = 0 }) => epoch > 0) ? <span>① a new epoch</span> : null}
      {hasFaults ? (
        <span>
          <i class="fault" />a fault
        </span>
      ) : null}
      {hasCulprits ? (
        <span>
          <i class="culprit" />
          in the violation
        </span>
      ) : null}
    </p>
  );
}
