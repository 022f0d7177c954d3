import type { ComponentChild } from "preact";
import { useState } from "preact/hooks";
import { messageOf } from "../../../../model/errors.ts";
import { count } from "../../common/format.ts";
import type { TimelineView } from "../timeline/timeline.tsx";
import { perfettoTrace } from "./perfetto.ts";
import { seenOperations } from "./seen-operations.ts";
import { shivizLog } from "./shiviz.ts";

/** ShiViz draws every event as an element of the page. */
const shivizMax = 1000;

/** Saves what the timeline shows as a file for other programs. */
export function Exports({ history, window, lanes, bands }: TimelineView): ComponentChild {
  const [said, say] = useState("");
  const exporting = async (program: "Perfetto" | "ShiViz"): Promise<void> => {
    try {
      const seen = await seenOperations(history, lanes, window);
      if (program === "Perfetto") {
        save("trace.json", perfettoTrace(seen, lanes.labels, bands));
        say(
          `Open trace.json in ui.perfetto.dev: ${count(seen.length)} operations. These are the ones in view.`,
        );
      } else if (seen.length > shivizMax) {
        say(
          `ShiViz can show ${count(shivizMax)} operations, and here are ${count(seen.length)}: zoom in, or filter.`,
        );
      } else {
        save("shiviz.log", [shivizLog(seen)]);
        say(`Open shiviz.log in ShiViz: ${count(seen.length)} operations. These are the ones in view.`);
      }
    } catch (error) {
      say(`The operations cannot be read: ${messageOf(error)}`);
    }
  };
  return (
    <span class="exports">
      Save for
      <button type="button" onClick={() => void exporting("Perfetto")} title="saves what is seen as a trace">
        Perfetto
      </button>
      <button
        type="button"
        onClick={() => void exporting("ShiViz")}
        title="saves what is seen as a log with vector clocks"
      >
        ShiViz
      </button>
      <span role="status">{said}</span>
    </span>
  );
}

function save(name: string, parts: readonly string[]): void {
  const url = URL.createObjectURL(new Blob([...parts]));
  const link = document.createElement("a");
  link.href = url;
  link.download = name;
  link.click();
  setTimeout(() => URL.revokeObjectURL(url), 60_000);
}
