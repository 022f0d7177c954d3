import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { messageOf } from "../../../../model/errors.ts";
import { download } from "../../common/download.ts";
import { formatCount } from "../../common/format.ts";
import type { TimelineView } from "../timeline/timeline.tsx";
import { perfettoTrace } from "./perfetto.ts";
import { seenOperations } from "./seen-operations.ts";
import { shivizLog } from "./shiviz.ts";

/** ShiViz draws every event as an element of the page. */
const shivizMax = 1000;

/** Saves what the timeline shows as a file for other programs. */
export function Exports({ history, window, lanes, bands }: TimelineView): ComponentChild {
  const [status, setStatus] = useState("");
  const exportFor = async (program: "Perfetto" | "ShiViz"): Promise<void> => {
    try {
      const operations = await seenOperations(history, lanes, window);
      if (program === "Perfetto") {
        download("trace.json", "application/json", perfettoTrace(operations, lanes.labels, bands));
        setStatus(
          `Open trace.json in ui.perfetto.dev: ${formatCount(operations.length)} visible operations.`,
        );
      } else if (operations.length > shivizMax) {
        setStatus(
          `ShiViz can show ${formatCount(shivizMax)} operations, but ${formatCount(operations.length)} are visible: zoom in, or filter.`,
        );
      } else {
        download("shiviz.log", "text/plain", [shivizLog(operations)]);
        setStatus(`Open shiviz.log in ShiViz: ${formatCount(operations.length)} visible operations.`);
      }
    } catch (error) {
      setStatus(`The operations cannot be read: ${messageOf(error)}`);
    }
  };
  return (
    <span class="exports">
      Save for
      <button
        type="button"
        onClick={() => void exportFor("Perfetto")}
        title="saves the visible operations as a trace"
      >
        Perfetto
      </button>
      <button
        type="button"
        onClick={() => void exportFor("ShiViz")}
        title="saves the visible operations as a log with vector clocks"
      >
        ShiViz
      </button>
      <span role="status">{status}</span>
    </span>
  );
}
