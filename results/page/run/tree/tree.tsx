import type { ComponentChild } from "preact";
import { useMemo } from "preact/hooks";
import { firstThat } from "../../../../model/ascending.ts";
import { counterOf, formatZxid, parseZxid } from "../../../../model/zxid.ts";
import { Field } from "../../common/field.tsx";
import { formatCount } from "../../common/format.ts";
import { Show, useLoaded } from "../../common/loading.tsx";
import { setParameters } from "../../common/route.ts";
import { store } from "../../common/store.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import type { RunFiles } from "../servers/use-servers.ts";
import { differenceOf, treeAt, watchesAt, type TreeHistory } from "../history/changes.ts";
import { replayLog } from "./from-log.ts";
import { appliedBy, firstResponseTime } from "../history/zxid-times.ts";
import { Differences, Sessions, Znodes } from "./znodes.tsx";
import { type Moment, selectZxid } from "../history/moment.ts";
import "./tree.css";

interface TreeProps {
  readonly history: History;
  readonly moment: Moment;
  readonly parameters: URLSearchParams;
}

/** Whether a transaction log or a response can show a znode. */
export function hasZnodes(files: RunFiles, { operations, functions }: History): boolean {
  if (sourcesOf(files).some((source) => source !== responses)) return true;
  return operations.zxid.some((zxid, row) => zxid > 0 && showsZnode.test(functions.at(operations.f(row))));
}

/** The operations from which the responses can show a znode. */
const showsZnode = /^(?:create|setData|multi|(?:sync\+)?getData)$/;

/**
 * The pane reads the znodes from one *source*: a server's transaction log, or the clients' responses. The
 * first kind of source has the name of its server, and the second has this name.
 */
const responses = "responses";

/** The logs, the longest first, and then the responses. These also show writes that were lost. */
function sourcesOf({ listing }: RunFiles): readonly string[] {
  const logs = listing.files.filter(({ path }) => /^servers\/[^/]+\/log\.jsonl$/.test(path));
  return [
    ...logs.toSorted((one, other) => other.bytes - one.bytes).map(({ path }) => path.split("/")[1]!),
    responses,
  ];
}

function titleOf(source: string): string {
  return source === responses ? "What clients' responses showed" : `The transaction log of ${source}`;
}

/** Reads the source that the reader has chosen, or else the default one. */
async function readTree(files: RunFiles, history: History, wanted: string | undefined): Promise<TreeHistory> {
  const observed = await readResponses(history);
  const source = wanted ?? sourcesOf(files)[0]!;
  if (source === responses) return observed;
  const logged = await readLog(files, source, observed.watches);
  // The default is the longest log, unless even that log lacks the last write that clients saw.
  return wanted === undefined && lacksLastWrite(logged, observed) ? observed : logged;
}

function lacksLastWrite(logged: TreeHistory, observed: TreeHistory): boolean {
  // Plain reads do not count, because their zxid can be the start of an epoch, which is in no log.
  const lastWrite = observed.changes.findLast(({ kind }) => kind !== "seen")?.zxid ?? 0;
  return (logged.zxids.at(-1) ?? 0) < lastWrite;
}

async function readResponses(history: History): Promise<TreeHistory> {
  const { changes, watches } = await history.file.tree();
  return { source: responses, changes, watches, zxids: [...new Set(changes.map(({ zxid }) => zxid))] };
}

async function readLog(
  files: RunFiles,
  server: string,
  watches: TreeHistory["watches"],
): Promise<TreeHistory> {
  const { ends, ...log } = replayLog(await store.text(files.listing.entry.id, `servers/${server}/log.jsonl`));
  // A log has no watches, so these come from the responses. But it knows exactly when their sessions ended.
  const ended = watches.map((watch) => ({ ...watch, endedAt: ends.get(watch.session) ?? watch.endedAt }));
  return { source: server, ...log, watches: ended };
}

/** The znodes at the selected moment. */
export function Tree({ files, ...props }: TreeProps & { readonly files: RunFiles }): ComponentChild {
  const { history, parameters } = props;
  const sources = sourcesOf(files).filter((source) => source !== responses || history.operations.count > 0);
  const wanted = sources.find((each) => each === parameters.get("source"));
  const read = useLoaded(() => readTree(files, history, wanted), [files.listing.entry.id, history, wanted]);
  const source = wanted ?? (read.state === "loaded" ? read.value.source : sources[0]);
  return (
    <div id="tree">
      <label>
        Read from{" "}
        <select
          value={source}
          onChange={({ currentTarget }) => setParameters({ source: currentTarget.value })}
        >
          {sources.map((each) => (
            <option key={each} value={each}>
              {each === responses ? "the clients' responses" : `the transaction log of ${each}`}
            </option>
          ))}
        </select>
      </label>
      <Show loaded={read} what="the znodes">
        {(tree) =>
          tree.changes.length === 0 ? (
            <p class="choose">This source shows no znodes.</p>
          ) : (
            <TreeAt tree={tree} {...props} />
          )
        }
      </Show>
    </div>
  );
}

function TreeAt({
  tree,
  history,
  moment,
  parameters,
}: TreeProps & { readonly tree: TreeHistory }): ComponentChild {
  const { changes, watches, source, zxids } = tree;
  const zxid = moment.zxid ?? zxids.at(-1)!;
  const since = comparedZxid(parameters);
  // A log may lack a transaction that a client saw. The first zxid of an epoch, such as 2:0, is not a
  // transaction, so it is never missing.
  const isMissing = source !== responses && counterOf(zxid) > 0 && !zxids.includes(zxid);
  const znodes = useMemo(() => [...treeAt(changes, zxid).values()], [changes, zxid]);
  return (
    <>
      <ZxidControls zxids={zxids} zxid={zxid} since={since} />

      {!isMissing ? null : (
        <p class="issue">
          This source has no transaction {formatZxid(zxid)}, so this is the state before it. A lost write
          shows only in the clients' responses.
        </p>
      )}
      {since !== undefined ? (
        <Differences differences={differenceOf(changes, Math.min(since, zxid), Math.max(since, zxid))} />
      ) : (
        <>
          <Znodes znodes={znodes} zxid={zxid} selectedPath={moment.path} />
          <Sessions
            znodes={znodes}
            watches={watchesAt(watches, zxid)}
            fired={watches.filter(({ firedAt }) => firedAt === zxid)}
          />
        </>
      )}
      {history.operations.count === 0 ? null : <FirstSeen history={history} zxid={zxid} />}
      <p class="note">
        {titleOf(source)}: {formatCount(zxids.length)} zxids.{" "}
        {source === responses
          ? "A change that no client saw is missing, or appears later than it happened."
          : null}
      </p>
    </>
  );
}

/** The zxid that the reader compares the selected one with; undefined if the address has none. */
function comparedZxid(parameters: URLSearchParams): number | undefined {
  const zxid = parseZxid(parameters.get("since") ?? "");
  return Number.isNaN(zxid) ? undefined : zxid;
}

/** Steps through the transactions. `since` is the zxid to compare with, if any. */
function ZxidControls({
  zxids,
  zxid,
  since,
}: {
  readonly zxids: readonly number[];
  readonly zxid: number;
  readonly since: number | undefined;
}): ComponentChild {
  // The selected zxid need not be in this source. The slider then stands at the last one before it.
  const position = firstThat(zxids.length, (index) => zxids[index]! > zxid) - 1;
  const selectPosition = (index: number): void =>
    selectZxid(zxids[Math.max(0, Math.min(zxids.length - 1, index))]!);
  return (
    <div class="choose">
      <button type="button" aria-label="previous zxid" onClick={() => selectPosition(position - 1)}>
        ‹
      </button>
      <input
        type="range"
        aria-label="zxid"
        min="0"
        max={zxids.length - 1}
        value={Math.max(0, position)}
        aria-valuetext={formatZxid(zxid)}
        onInput={({ currentTarget }) => selectPosition(Number(currentTarget.value))}
      />
      <button type="button" aria-label="next zxid" onClick={() => selectPosition(position + 1)}>
        ›
      </button>
      <ZxidField label="zxid" zxid={zxid} onChange={selectZxid} />
      {since !== undefined ? (
        <>
          <ZxidField
            label="compared with"
            zxid={since}
            onChange={(typed) => setParameters({ since: formatZxid(typed) })}
          />
          <button type="button" onClick={() => setParameters({ since: undefined })}>
            Show all znodes
          </button>
        </>
      ) : (
        <button
          type="button"
          onClick={() => setParameters({ since: formatZxid(zxids[Math.max(0, position - 1)]!) })}
        >
          Compare
        </button>
      )}
    </div>
  );
}

function FirstSeen({ history, zxid }: { readonly history: History; readonly zxid: number }): ComponentChild {
  const timeNs = firstResponseTime(history.operations, zxid);
  if (timeNs === undefined) return <p>No client saw this zxid.</p>;
  return (
    <p>
      A client first saw this zxid or a later one at {history.scale.timeText(timeNs, 1e3)}.{" "}
      {[...appliedBy(history, timeNs)].map(([server, applied]) => (
        <span key={server} class={`badge plain ${applied < zxid ? "behind" : ""}`}>
          <Data text={server} /> had applied at least {formatZxid(applied)}
        </span>
      ))}
    </p>
  );
}

function ZxidField({
  label,
  zxid,
  onChange,
}: {
  readonly label: string;
  readonly zxid: number;
  readonly onChange: (zxid: number) => void;
}): ComponentChild {
  return (
    <label>
      {label}{" "}
      <Field
        type="text"
        class="mono"
        required
        value={formatZxid(zxid)}
        pattern="[0-9]+:[0-9]+|0x[0-9a-fA-F]+"
        commit={(text) => onChange(parseZxid(text))}
      />
    </label>
  );
}
