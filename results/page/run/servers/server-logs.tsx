import type { ComponentChild } from "preact";
import { useLayoutEffect, useMemo, useRef, useState } from "preact/hooks";
import { firstThat } from "../../../../model/ascending.ts";
import { logClock } from "../../../../checkers/servers/server-logs/index.ts";
import { Show, useLoaded } from "../../common/loading.tsx";
import { store } from "../../common/store.ts";
import { Data, visible } from "../../common/text.tsx";
import type { Scale } from "../history/scale.ts";
import type { History } from "../history/history.ts";
import { type Moment, selectTime } from "../history/moment.ts";
import { type LogLine, parseLogLines } from "./log-lines.ts";
import { type RunFiles, serverLogFiles } from "./use-servers.ts";
import "./server-logs.css";

/** The number of lines on each side of the moment, until the reader asks for more. */
const contextLines = 50;
const messageLengthMax = 300;

interface ServerLogsProps {
  readonly files: RunFiles;
  readonly history: History;
  readonly moment: Moment;
}

/** The log lines of all servers around the selected moment, merged by time. */
export function ServerLogs({ files, history, moment }: ServerLogsProps): ComponentChild {
  const loaded = useLoaded(() => readLogs(files, history), [files, history]);
  const [server, setServer] = useState("");
  const [text, setText] = useState("");
  const matchingLines = useMemo(() => {
    if (loaded.state !== "loaded") return [];
    return loaded.value
      .filter((line) => server === "" || line.server === server)
      .filter(({ source }) => source.some((line) => line.includes(text)));
  }, [loaded, server, text]);

  const servers = serverLogFiles(files).map((file) => file.server);
  const clock = useMemo(() => logClock(history.read.others, 0), [history]);
  // The clock has no time for a server whose clock a fault has changed.
  const skewed = servers.filter((name) => clock(name, 0) === undefined);

  return (
    <div id="server-logs">
      <Show loaded={loaded} what="the server logs">
        {() =>
          matchingLines.length === 0 ? (
            <p>No log line matches.</p>
          ) : (
            <LinesAround lines={matchingLines} moment={moment} scale={history.scale} />
          )
        }
      </Show>
      <div class="log-filters">
        <select
          aria-label="log of"
          value={server}
          onChange={({ currentTarget }) => setServer(currentTarget.value)}
        >
          <option value="">all servers</option>
          {servers.map((name) => (
            <option key={name}>{name}</option>
          ))}
        </select>
        <input
          type="search"
          aria-label="filter the log lines"
          placeholder="filter, such as WARN"
          value={text}
          onInput={({ currentTarget }) => setText(currentTarget.value)}
        />
        {skewed.length === 0 ? null : (
          <span class="note">
            A fault changed the clock of <Data text={skewed.join(", ")} />, so those lines may be misplaced.
          </span>
        )}
      </div>
    </div>
  );
}

async function readLogs(files: RunFiles, history: History): Promise<readonly LogLine[]> {
  const logs = await Promise.all(
    serverLogFiles(files).map(async ({ path, ...log }) => {
      const text = await store.text(files.listing.entry.id, path);
      return parseLogLines({ ...log, text }, history.read.originNs);
    }),
  );
  return logs.flat().sort((a, b) => a.timeNs - b.timeNs);
}

function LinesAround({
  lines,
  moment,
  scale,
}: {
  readonly scale: Scale;
  readonly lines: readonly LogLine[];
  readonly moment: Moment;
}): ComponentChild {
  const [context, setContext] = useState(contextLines);
  const scroller = useRef<HTMLDivElement>(null);
  const marker = useRef<HTMLDivElement>(null);
  useLayoutEffect(() => {
    // scrollIntoView would scroll the page, too.
    scroller.current!.scrollTop = marker.current!.offsetTop - scroller.current!.clientHeight / 2;
  }, [lines, moment.timeNs]);

  const firstAfter = firstThat(lines.length, (index) => lines[index]!.timeNs > moment.timeNs);
  const more = (
    <button type="button" onClick={() => setContext(2 * context)}>
      More lines
    </button>
  );
  return (
    <div class="log-lines mono" ref={scroller} tabIndex={0}>
      {firstAfter > context ? more : null}
      {lines.slice(Math.max(0, firstAfter - context), firstAfter).map((line) => renderLine(line, scale))}
      <div class={`log-moment at-${moment.kind}`} ref={marker}>
        {scale.timeText(moment.timeNs, 1e6)}:{" "}
        {moment.kind === "violation" ? "the violation" : "the selected moment"}
      </div>
      {lines.slice(firstAfter, firstAfter + context).map((line) => renderLine(line, scale))}
      {firstAfter + context < lines.length ? more : null}
    </div>
  );
}

function renderLine(
  { server, number, timeNs, level = "", message, source }: LogLine,
  scale: Scale,
): ComponentChild {
  return (
    <div key={`${server}:${number}`} class={`log-line level-${level}`}>
      <button type="button" title="Select this moment" onClick={() => selectTime(timeNs)}>
        {scale.timeText(timeNs, 1e6)}
      </button>
      <b>
        <Data text={server} />
      </b>
      <details>
        <summary>
          {level} {visible(message.slice(0, messageLengthMax))}
        </summary>
        <pre>
          <Data text={`server.log:${number}\n${source.join("\n")}`} max={4000} />
        </pre>
      </details>
    </div>
  );
}
