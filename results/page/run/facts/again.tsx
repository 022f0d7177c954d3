import type { ComponentChild } from "preact";
import type { Json } from "../../../../model/json.ts";
import type { Manifest } from "../../../store/manifest.ts";
import { ticketOf } from "../../../text/ticket.ts";
import { CommandLine, CopyButton } from "../../common/command.tsx";
import { count } from "../../common/format.ts";
import { Pairs } from "../../common/pairs.tsx";
import { Data } from "../../common/text.tsx";

/** One sentence on what was done, and within which bounds the verdicts hold. */
export function boundsOf({ parameters, operations, schedule, cluster }: Manifest): string {
  const { durationMs, clients } = parameters;
  const time = typeof durationMs === "number" ? ` in ${durationMs / 1000} s` : "";
  const virtual = cluster.kind === "embedded" ? " of virtual time" : "";
  const by = typeof clients === "number" ? ` by ${clients} clients` : "";
  const defect = cluster.defect === null ? "" : `, with the seeded defect ${cluster.defect}`;
  return `${count(operations)} operations${time}${virtual}${by}, ${schedule.length} faults scheduled${defect}. The verdicts are about this history only.`;
}

/** How to repeat the run, and its result as text. */
export function Again({
  manifest,
  title,
}: {
  readonly manifest: Manifest;
  readonly title: string;
}): ComponentChild {
  const { parameters, schedule, host, seed, zabcheck } = manifest;
  const { command } = parameters;
  const machine = `${host.platform} ${host.release} ${host.architecture}, ${host.processors} processors, ${(host.memoryBytes / 2 ** 30).toFixed(0)} GiB, Node ${host.node}`;
  const facts: { readonly [name: string]: Json } = { seed, ...parameters, zabcheck, host: machine };
  const ticket = ticketOf(title, manifest);
  return (
    <section id="again">
      <h2>How to run it again</h2>
      {typeof command === "string" ? <CommandLine command={command} /> : null}
      <details>
        <summary>parameters, schedule and host</summary>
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
