import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { formatCount } from "../../../../model/plural.ts";
import type { Listing } from "../../common/data.ts";
import { Show, useLoaded } from "../../common/loading.tsx";
import { store } from "../../common/store.ts";
import type { History } from "../history/history.ts";
import { type NodeLine, nodeLines } from "./node-lines.ts";
import { Table } from "./observations.tsx";

const linesPerPage = 2000;

interface Props {
  readonly listing: Listing;
  readonly names: readonly string[];
  readonly history: History;
}

/** What the nodes and the verify command wrote, between the faults and the changes of the leader. */
export function NodeOutput({ listing: { entry, files }, names, history }: Props): ComponentChild {
  const loaded = useLoaded(async () => {
    const logged = [...names, "verify"].filter((name) => files.some(({ path }) => path === `${name}.log`));
    const logs = await Promise.all(
      logged.map(async (name) => [name, await store.text(entry.id, `${name}.log`)] as const),
    );
    return nodeLines(new Map(logs), history.read.others);
  }, [entry.id, history]);
  return (
    <section id="node-output">
      <h2>
        What the nodes wrote <span class="note">with the faults, and who led</span>
      </h2>
      <Show loaded={loaded} what="the logs of the nodes">
        {(lines) => <Lines lines={lines} />}
      </Show>
    </section>
  );
}

function Lines({ lines }: { readonly lines: readonly NodeLine[] }): ComponentChild {
  const [count, setCount] = useState(linesPerPage);
  // Events are few, and show where in a long log to look.
  const shown = lines.filter(({ isEvent }, at) => isEvent || at < count);
  const whoOf = ({ who, isEvent }: NodeLine): string => (isEvent ? `${who} ●` : who);
  const rows = shown.map((line) => [whoOf(line), line.seconds?.toFixed(3) ?? "", line.text]);
  return (
    <>
      <Table
        table={{ name: "output", summary: "", columns: ["who", "at s", "what"], rows }}
        marked={[...new Set(shown.filter(({ isEvent }) => isEvent).map(whoOf))]}
      />
      {shown.length === lines.length ? null : (
        <button type="button" onClick={() => setCount(2 * count)}>
          Show more of the {formatCount(lines.length - shown.length)} later lines
        </button>
      )}
    </>
  );
}
