import type { ComponentChild } from "preact";
import type { Picture, PictureItem, PicturePart, PictureRow } from "../../../model/index.ts";
import { Data } from "./text.tsx";
import "./state-picture.css";

const byNumbers = new Intl.Collator("en", { numeric: true }).compare;
const states = ["proposed", "on disk", "committed", "lost"] as const;

/**
 * A state as a picture: a box for each part. A transaction has the same column in every log. `marked` names
 * what a violation is about, and what `before` does not have is shown as new.
 */
export function StatePicture({
  picture,
  before,
  marked,
}: {
  readonly picture: Picture;
  readonly before?: Picture | undefined;
  readonly marked: readonly string[];
}): ComponentChild {
  const items = picture.flatMap(({ rows = [] }) => rows.flatMap(({ items }) => items));
  // Only transactions have a state, such as "committed". Other items, such as znodes, get no column.
  const transactions = items.filter(({ state }) => state !== undefined);
  const columns = [...new Set(transactions.map(({ text }) => text))].toSorted(byNumbers);
  const used = states.filter((state) => transactions.some((item) => item.state === state));
  // `marked` mixes the names of parts, such as "s1", with the texts of items, such as "2:1".
  const markedItems = marked.filter((text) => !picture.some(({ name }) => name === text));
  const longest = Math.max(3, ...columns.map(({ length }) => length));
  return (
    <div class="picture" style={{ "--column": `${longest}ch` }}>
      {picture.map((part) => (
        <Part
          key={part.name}
          part={part}
          // Without an earlier picture, a part is compared with itself, so nothing in it is new.
          old={before === undefined ? part : before.find(({ name }) => name === part.name)}
          isMarked={marked.includes(part.name)}
          marked={markedItems}
          columns={columns}
        />
      ))}
      {used.length === 0 ? null : (
        <p class="legend">
          {used.map((state) => (
            <span key={state}>
              <i class={`item ${state.replace(" ", "-")}`} />
              {state === "lost" ? "lost, or never received" : state}
            </span>
          ))}
          {items.some(({ text }) => markedItems.includes(text)) ? (
            <span>
              <i class="item marked" />
              in the violation
            </span>
          ) : null}
          {columns.some((text) => text.includes(":")) ? (
            <span>zxid 2:1 is transaction 1 of epoch 2</span>
          ) : null}
        </p>
      )}
    </div>
  );
}

interface Context {
  readonly marked: readonly string[];
  readonly columns: readonly string[];
}

function Part({
  part,
  old,
  isMarked,
  ...context
}: Context & {
  readonly part: PicturePart;
  readonly old: PicturePart | undefined;
  readonly isMarked: boolean;
}): ComponentChild {
  const { name, epoch, facts = [], rows = [] } = part;
  return (
    <div class={`part ${isMarked ? "marked" : ""}`}>
      <div class="part-head">
        <b>
          <Data text={name} max={40} />
        </b>
        <RoleTag part={part} />
        {epoch === undefined ? null : <span class="epoch">epoch {epoch}</span>}
        {facts.length === 0 ? null : (
          <span class="facts">
            {facts.map((fact, index) => (
              <span key={fact} class={old?.facts?.includes(fact) === true ? "" : "new"}>
                <Data
                  text={fact + (index < facts.length - 1 ? "; " : "")}
                  max={160}
                  marked={context.marked}
                />
              </span>
            ))}
          </span>
        )}
      </div>
      {rows.map((row) => (
        <Row key={row.label} row={row} {...context} />
      ))}
    </div>
  );
}

/** A part's role, in the colour of its lane. */
export function RoleTag({ part: { role, tone } }: { readonly part: PicturePart }): ComponentChild {
  return role === undefined ? null : (
    <span class={`role tone-${tone ?? "none"}`}>
      <Data text={role} max={30} />
    </span>
  );
}

function Row({
  row: { label, items },
  marked,
  columns,
}: Context & { readonly row: PictureRow }): ComponentChild {
  return (
    <div class={`row ${items.some(({ notes }) => notes !== undefined) ? "cards" : ""}`}>
      <span class="label">
        <Data text={label} max={40} />
      </span>
      <span class="items">
        {items.length === 0 ? <span class="empty">empty</span> : null}
        {inColumns(items, columns).map((item, index) =>
          item === undefined ? (
            <span key={index} class="item gap" />
          ) : (
            <Item key={index} item={item} isMarked={marked.includes(item.text)} />
          ),
        )}
      </span>
    </div>
  );
}

function Item({
  item,
  isMarked,
}: {
  readonly item: PictureItem;
  readonly isMarked: boolean;
}): ComponentChild {
  return (
    <span
      class={`item ${item.state?.replace(" ", "-") ?? "plain"} ${isMarked ? "marked" : ""}`}
      title={item.state}
    >
      <b>
        <Data text={item.text} max={120} />
      </b>
      {item.state === undefined ? null : <span class="hidden-text"> {item.state}</span>}
      {item.notes?.map((note) => (
        <small key={note}>
          <Data text={note} max={60} />
        </small>
      ))}
    </span>
  );
}

/**
 * Transactions with gaps for those that only other logs have. A log that is out of order keeps its own order.
 */
function inColumns(
  items: readonly PictureItem[],
  columns: readonly string[],
): readonly (PictureItem | undefined)[] {
  // Lost transactions are listed after the others, so they must not count in the test of the order.
  const presentItems = items.filter(({ state }) => state !== "lost");
  const columnIndexes = presentItems.map(({ text }) => columns.indexOf(text));
  const areTransactions = !columnIndexes.includes(-1);
  const isInOrder = columnIndexes.every((column, i) => i === 0 || column > columnIndexes[i - 1]!);
  if (!areTransactions || !isInOrder) return items;

  const cells = columns.map((text) => items.find((item) => item.text === text));
  const lastFilled = cells.findLastIndex((item) => item !== undefined);
  return cells.slice(0, lastFilled + 1);
}
