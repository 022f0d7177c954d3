import type { ComponentChild } from "preact";
import type { LogPictures } from "../../../store/log-pictures.ts";
import { StatePicture } from "../../common/state-picture.tsx";
import { Data } from "../../common/text.tsx";

/**
 * The servers' logs at the end, beside those of the model if the run follows a counterexample. `isBrief`
 * shows only logs.
 */
export function Logs({
  logs: { servers, model },
  isBrief = false,
}: {
  readonly logs: LogPictures;
  readonly isBrief?: boolean;
}): ComponentChild {
  const picture = model?.picture.map((part) =>
    isBrief ? { ...part, rows: part.rows?.slice(0, 1) ?? [] } : part,
  );
  return (
    <section class={isBrief ? "logs brief" : "logs"}>
      <div>
        <h2>The {model === undefined ? "" : "real "}servers' transaction logs at the end</h2>
        <StatePicture {...servers} />
      </div>
      {model === undefined ? null : (
        <div>
          <h2>
            The model: <Data text={model.sentence} />
          </h2>
          <StatePicture picture={picture ?? []} marked={model.marked} />
        </div>
      )}
    </section>
  );
}
