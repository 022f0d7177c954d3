import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import type { Stat } from "../../../../model/history/index.ts";
import { noOwner } from "../../../../model/sequential/znodes/index.ts";
import { formatZxid } from "../../../../model/zxid.ts";
import { formatCount } from "../../common/format.ts";
import { Data } from "../../common/text.tsx";
import type { ZnodeDifference, TimedWatch, ZnodeState } from "../history/changes.ts";

/** The reader must filter to see further rows. */
const rowsMax = 300;

interface ZnodesProps {
  readonly znodes: readonly ZnodeState[];
  readonly zxid: number;
  /** This znode comes first, and is highlighted. */
  readonly selectedPath: string | undefined;
}

/** The table of the znodes just after the transaction `zxid`. */
export function Znodes({ znodes, zxid, selectedPath }: ZnodesProps): ComponentChild {
  const [filter, setFilter] = useState("");
  const states = znodes
    .filter(({ path }) => path.includes(filter))
    // The sort is stable, so all other znodes keep their order.
    .sort((a, b) => Number(b.path === selectedPath) - Number(a.path === selectedPath));
  return (
    <>
      <label>
        Path contains{" "}
        <input type="search" value={filter} onInput={({ currentTarget }) => setFilter(currentTarget.value)} />
      </label>{" "}
      <span class="note">
        {formatCount(states.length)} znodes{states.length > rowsMax ? `, the first ${rowsMax} are shown` : ""}
      </span>
      <div class="scroll tall" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th>znode</th>
              <th>data</th>
              <th class="number">version</th>
              <th class="number">children</th>
              <th class="number">mzxid</th>
              <th>written by session</th>
            </tr>
          </thead>
          <tbody>
            {states.slice(0, rowsMax).map(({ path, data, stat, lastDataChange }) => (
              <tr
                key={path}
                aria-current={path === selectedPath}
                // This transaction wrote the znode. The class is the page's highlight for a decisive row.
                class={stat.mzxid === zxid ? "earliest" : undefined}
              >
                <td class="value mono">
                  <details>
                    <summary>
                      <Data text={path} />{" "}
                      {stat.ephemeralOwner === noOwner ? null : <span class="badge plain">ephemeral</span>}
                    </summary>
                    <StatList stat={stat} />
                  </details>
                </td>
                <td class="value mono">{data === null ? <i>null</i> : <Data text={data} />}</td>
                <td class="number">{stat.version}</td>
                <td class="number">{stat.numChildren}</td>
                <td class="number mono">{formatZxid(stat.mzxid)}</td>
                <td class="mono">{lastDataChange?.session ?? "unknown"}</td>
              </tr>
            ))}
          </tbody>
        </table>
      </div>
    </>
  );
}

const zxidFields: ReadonlySet<string> = new Set(["czxid", "mzxid", "pzxid"]);

function formatStatField(name: string, value: number | string): string {
  if (zxidFields.has(name)) return formatZxid(Number(value));
  return name.endsWith("time") ? new Date(value).toISOString() : String(value);
}

function StatList({ stat }: { readonly stat: Stat }): ComponentChild {
  return (
    <dl class="pairs">
      {Object.entries(stat).map(([name, value]) => (
        <>
          <dt>{name}</dt>
          <dd>{formatStatField(name, value as number | string)}</dd>
        </>
      ))}
    </dl>
  );
}

/**
 * The znodes that differ between two zxids. `before` or `after` is undefined where a znode does not exist.
 */
export function Differences({
  differences,
}: {
  readonly differences: readonly ZnodeDifference[];
}): ComponentChild {
  if (differences.length === 0) return <p>The znodes are the same at both zxids.</p>;
  return (
    <div class="scroll tall" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th>znode</th>
            <th />
            <th>before</th>
            <th>after</th>
            <th>Stat</th>
          </tr>
        </thead>
        <tbody>
          {differences.slice(0, rowsMax).map(({ path, before, after }) => (
            <tr key={path}>
              <td class="value mono">
                <Data text={path} />
              </td>
              <td>{describeChange(before, after)}</td>
              <td class="value mono">{before === undefined ? "" : <Data text={before.data ?? "null"} />}</td>
              <td class="value mono">{after === undefined ? "" : <Data text={after.data ?? "null"} />}</td>
              <td class="mono">{changedFields(before?.stat, after?.stat)}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}

function describeChange(before: ZnodeState | undefined, after: ZnodeState | undefined): string {
  if (before === undefined) return "created";
  return after === undefined ? "deleted" : "changed";
}

function changedFields(before: Stat | undefined, after: Stat | undefined): string {
  if (before === undefined || after === undefined) return "";
  return (Object.keys(after) as (keyof Stat)[])
    .filter((name) => before[name] !== after[name])
    .map((name) => `${name} ${formatStatField(name, before[name])} → ${formatStatField(name, after[name])}`)
    .join(", ");
}

/** The sessions that own ephemeral znodes or have watches. */
export function Sessions({
  znodes,
  watches,
  fired,
}: {
  readonly znodes: readonly ZnodeState[];
  /** The watches that still wait after the selected transaction. */
  readonly watches: readonly TimedWatch[];
  /** Those that this transaction has triggered. */
  readonly fired: readonly TimedWatch[];
}): ComponentChild {
  const owned = Map.groupBy(
    znodes.filter(({ stat }) => stat.ephemeralOwner !== noOwner),
    ({ stat }) => stat.ephemeralOwner,
  );
  const watched = Map.groupBy(watches, ({ session }) => session);
  const triggered = Map.groupBy(fired, ({ session }) => session);
  const sessions = [...new Set([...owned.keys(), ...watched.keys(), ...triggered.keys()])].sort();
  if (sessions.length === 0) return null;
  const listOf = (paths: readonly string[] = []): ComponentChild => (
    <Data text={[...new Set(paths)].sort().join("\n")} />
  );
  return (
    <div class="scroll tall" tabIndex={0}>
      <table>
        <thead>
          <tr>
            <th>session</th>
            <th>ephemeral znodes</th>
            <th>pending watches</th>
            <th>watches triggered by this zxid</th>
          </tr>
        </thead>
        <tbody>
          {sessions.map((session) => (
            <tr key={session}>
              <td class="mono">{session}</td>
              <td class="value mono">{listOf(owned.get(session)?.map(({ path }) => path))}</td>
              <td class="value mono">{listOf(watched.get(session)?.map(({ path }) => path))}</td>
              <td class="value mono">{listOf(triggered.get(session)?.map(({ path }) => path))}</td>
            </tr>
          ))}
        </tbody>
      </table>
    </div>
  );
}
