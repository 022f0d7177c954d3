import type { ComponentChild } from "preact";
import type { LogPictures, ModelPicture } from "../../../store/log-pictures.ts";
import { StatePicture } from "../../common/state-picture.tsx";
import { Data } from "../../common/text.tsx";

/**
 * The servers' logs at the end, beside those of the model if the run follows a counterexample. With
 * `isBrief`, each box of the model's picture keeps only its first row.
 */
export function Logs({
  logs: { servers, model },
  isBrief = false,
}: {
  readonly logs: LogPictures;
  readonly isBrief?: boolean;
}): ComponentChild {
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
          <StatePicture picture={isBrief ? withFirstRowsOnly(model) : model.picture} marked={model.marked} />
        </div>
      )}
    </section>
  );
}

function withFirstRowsOnly({ picture }: ModelPicture): ModelPicture["picture"] {
  return picture.map((part) => ({ ...part, rows: part.rows?.slice(0, 1) ?? [] }));
}
