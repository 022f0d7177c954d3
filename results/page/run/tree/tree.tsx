import type { ComponentChild } from "preact";
import { useEffect, useMemo } from "preact/hooks";
import { firstThat } from "../../../../checkers/ascending.ts";
import { formatZxid, parseZxid } from "../../../../model/zxid.ts";
import { count } from "../../common/format.ts";
import { Show, useLoaded } from "../../common/loading.tsx";
import { setParameters } from "../../common/route.ts";
import { store } from "../../common/store.ts";
import { Data } from "../../common/text.tsx";
import type { History } from "../history/history.ts";
import type { RunFiles } from "../servers/use-servers.ts";
import { timeText } from "../timeline/time-window.ts";
import { differenceOf, treeAt, watchesAt, type TreeHistory } from "../history/changes.ts";
import { replayLog } from "./from-log.ts";
import { appliedBy, momentOf } from "./moments.ts";
import { Differences, Sessions, Znodes } from "./znodes.tsx";
import "./tree.css";

/** The znodes of a run as they were at any zxid. */
export function Tree(props: {
  readonly history: History;
  readonly files: RunFiles;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  return (
    <section id="tree">
      <h2>The znodes at any zxid</h2>
      <OpenTree {...props} />
    </section>
  );
}

const responses = "responses";

/** The servers whose logs can be read here, the longest log first; and the clients' responses, which show lost writes, too. */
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

/** Reads the wanted source. The default is the longest log, or the clients' responses if that log ends early. */
async function readTree(files: RunFiles, history: History, wanted: string | undefined): Promise<TreeHistory> {
  const { changes, watches } = await history.file.tree();
  const observed = {
    source: responses,
    changes,
    watches,
    zxids: [...new Set(changes.map(({ zxid }) => zxid))],
  };
  const source = wanted ?? sourcesOf(files)[0]!;
  if (source === responses) return observed;
  const { ends, ...log } = replayLog(await store.text(files.listing.entry.id, `servers/${source}/log.jsonl`));
  const lastWrite = changes.findLast(({ kind }) => kind !== "seen")?.zxid ?? 0;
  if (wanted === undefined && (log.zxids.at(-1) ?? 0) < lastWrite) return observed;
  const ended = watches.map((watch) => ({ ...watch, endedAt: ends.get(watch.session) ?? watch.endedAt }));
  return { source, ...log, watches: ended };
}

function OpenTree({
  history,
  files,
  parameters,
}: {
  readonly history: History;
  readonly files: RunFiles;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const sources = sourcesOf(files);
  const wanted = sources.find((each) => each === parameters.get("source"));
  const read = useLoaded(() => readTree(files, history, wanted), [files.listing.entry.id, history, wanted]);
  const source = wanted ?? (read.state === "loaded" ? read.value.source : sources[0]);
  // A link to a zxid leads here, far down the page.
  useEffect(() => {
    if (read.state === "loaded" && parameters.has("zxid")) document.querySelector("#tree")?.scrollIntoView();
  }, [read.state]);
  return (
    <>
      <label>
        Read from{" "}
        <select
          value={source}
          onChange={({ currentTarget }) => setParameters({ source: currentTarget.value })}
        >
          {sources.map((each) => (
            <option key={each} value={each}>
              {each === responses ? "the clients' responses" : `the log of ${each}`}
            </option>
          ))}
        </select>
      </label>
      <Show loaded={read} what="the znodes">
        {(tree) =>
          tree.changes.length === 0 ? (
            <p>This history names no znode with its zxid.</p>
          ) : (
            <TreeAt tree={tree} history={history} parameters={parameters} />
          )
        }
      </Show>
    </>
  );
}

function TreeAt({
  tree: { changes, watches, source, zxids },
  history,
  parameters,
}: {
  readonly tree: TreeHistory;
  readonly history: History;
  readonly parameters: URLSearchParams;
}): ComponentChild {
  const asked = parseZxid(parameters.get("zxid") ?? "");
  const zxid = Number.isNaN(asked) ? zxids.at(-1)! : asked;
  const since = parseZxid(parameters.get("since") ?? "");
  const isComparing = !Number.isNaN(since);
  const moment = momentOf(history.operations, zxid);
  const place = Math.max(0, firstThat(zxids.length, (at) => zxids[at]! > zxid) - 1);
  const go = (to: number): void => {
    const wanted = zxids[Math.max(0, Math.min(zxids.length - 1, to))]!;
    setParameters({ zxid: formatZxid(wanted) });
  };
  const znodes = useMemo(() => [...treeAt(changes, zxid).values()], [changes, zxid]);
  return (
    <>
      <p class="note">
        {titleOf(source)}: {count(zxids.length)} zxids.{" "}
        {source === responses
          ? "A change that no client saw is missing, or appears later than it happened."
          : null}
      </p>
      <div class="choose">
        <button type="button" aria-label="previous zxid" onClick={() => go(place - 1)}>
          ‹
        </button>
        <input
          type="range"
          aria-label="zxid"
          min="0"
          max={zxids.length - 1}
          value={place}
          aria-valuetext={formatZxid(zxid)}
          onInput={({ currentTarget }) => go(Number(currentTarget.value))}
        />
        <button type="button" aria-label="next zxid" onClick={() => go(place + 1)}>
          ›
        </button>
        <ZxidField label="zxid" zxid={zxid} name="zxid" />
        {isComparing ? (
          <>
            <ZxidField label="compared with" zxid={since} name="since" />
            <button type="button" onClick={() => setParameters({ since: undefined })}>
              Show all znodes
            </button>
          </>
        ) : (
          <button
            type="button"
            onClick={() =>
              setParameters({ zxid: formatZxid(zxid), since: formatZxid(zxids[Math.max(0, place - 1)]!) })
            }
          >
            Compare
          </button>
        )}
      </div>
      <p hidden={history.operations.count === 0}>
        {moment === undefined
          ? "No client saw this zxid."
          : `A client first saw it at ${timeText(moment, 1e3)}.`}{" "}
        {moment === undefined
          ? null
          : [...appliedBy(history, moment)].map(([server, applied]) => (
              <span key={server} class={`badge plain ${applied < zxid ? "behind" : ""}`}>
                <Data text={server} /> had applied at least {formatZxid(applied)}
              </span>
            ))}
      </p>
      {zxids[place] === zxid || source === responses ? null : (
        <p class="issue">
          This source has no transaction {formatZxid(zxid)}, so this is the state before it. A lost write
          shows only in the clients' responses.
        </p>
      )}
      {isComparing ? (
        <Differences differences={differenceOf(changes, Math.min(since, zxid), Math.max(since, zxid))} />
      ) : (
        <>
          <Znodes znodes={znodes} zxid={zxid} />
          <Sessions
            znodes={znodes}
            watches={watchesAt(watches, zxid)}
            fired={watches.filter(({ firedAt }) => firedAt === zxid)}
          />
        </>
      )}
    </>
  );
}

function ZxidField({
  label,
  zxid,
  name,
}: {
  readonly label: string;
  readonly zxid: number;
  readonly name: "zxid" | "since";
}): ComponentChild {
  return (
    <label>
      {label}{" "}
      <input
        type="text"
        class="mono"
        value={formatZxid(zxid)}
        pattern="[0-9]+:[0-9]+|0x[0-9a-fA-F]+"
        onChange={({ currentTarget }) =>
          currentTarget.checkValidity() && setParameters({ [name]: currentTarget.value })
        }
      />
    </label>
  );
}
