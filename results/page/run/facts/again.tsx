import type { ComponentChild } from "preact";
import type { Json } from "../../../../model/json.ts";
import type { Manifest } from "../../../store/manifest.ts";
import { ticketOf } from "../../../text/ticket.ts";
import { CommandLine, CopyButton } from "../../common/command.tsx";
import { Pairs } from "../../common/pairs.tsx";
import { Data } from "../../common/text.tsx";

/** How to repeat the run, and its result as text. */
export function Again({ manifest }: { readonly manifest: Manifest }): ComponentChild {
  const { command, host, zabcheck } = manifest;
  const { spec, schedule } = manifest.kind === "run" ? manifest : { spec: {}, schedule: [] };
  const machine = `${host.platform} ${host.release} ${host.architecture}, ${host.processors} processors, ${(host.memoryBytes / 2 ** 30).toFixed(0)} GiB, Node ${host.node}`;
  const facts: { readonly [name: string]: Json } = { ...spec, zabcheck, host: machine };
  const ticket = ticketOf(manifest);
  return (
    <section id="again">
      <h2>How to run it again</h2>
      {command !== null ? <CommandLine command={command} /> : null}
      <details>
        <summary>options, schedule and host</summary>
        <Pairs facts={facts} />
        <pre>
          <Data text={JSON.stringify(schedule, null, 1)} max={4000} />
        </pre>
      </details>
      <details id="ticket">
        <summary>the result as text, for a ticket</summary>
        <pre>
          <Data text={ticket} max={4000} />
        </pre>
        <CopyButton text={() => ticket}>Copy</CopyButton>
      </details>
    </section>
  );
}
