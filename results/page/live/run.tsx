import type { ComponentChild } from "preact";
import { plural } from "../../../model/plural.ts";
import { duration } from "../common/format.ts";
import { useHistory } from "../common/history.ts";
import { Problem } from "../common/problem.tsx";
import { Data } from "../common/text.tsx";
import "./live.css";
import { ProgressCounter, type RunSoFar, type Second } from "./progress.ts";

/** A run in progress: what it has done so far, as its history grows. */
export function LiveRun({ id }: { readonly id: string }): ComponentChild {
  const { state, error } = useHistory(
    id,
    () => ({ counter: new ProgressCounter() }),
    ({ counter }, events) => ({ counter: counter.add(events) }),
  );
  if (error !== undefined) return <Problem title="The history cannot be followed." error={error} />;
  const { progress } = state.counter;
  const active = progress.faults.filter(({ isOver }) => !isOver);
  return (
    <section class="live" aria-live="off">
      <h2>Running</h2>
      <p>
        {plural(progress.answered, "operation")} in {duration(1000 * progress.seconds)}, {progress.inFlight}{" "}
        in flight; {plural(progress.faults.length, "fault")} so far
        {active.length === 0 ? "." : ", active: "}
        {active.map(({ label }) => (
          <b key={label}>
            <Data text={label} />{" "}
          </b>
        ))}
      </p>
      <Rate progress={progress} />
      <p class="legend">
        <span>
          <i class="ok" /> successes in each second
        </span>
        <span>
          <i class="bad" /> failures and timeouts
        </span>
      </p>
    </section>
  );
}

const secondsShown = 120;
const height = 80;
const barWidth = 5;
/** A bar and the gap after it. */
const secondWidth = barWidth + 1;

/** A bar for each of the last seconds: answers, with the unsuccessful ones on top. */
function Rate({ progress: { perSecond } }: { readonly progress: RunSoFar }): ComponentChild {
  const shownSeconds = perSecond.slice(-secondsShown);
  const sum = ({ ok, fail, info }: Second): number => ok + fail + info;
  const most = Math.max(1, ...shownSeconds.map(sum));
  const y = (n: number): number => (height * n) / most;
  return (
    <svg
      viewBox={`0 0 ${secondsShown * secondWidth} ${height}`}
      role="img"
      aria-label="answers in each second"
    >
      {shownSeconds.map((second, x) => (
        <g key={second.at}>
          <title>
            second {second.at}: {second.ok} ok, {second.fail} fail, {second.info} info
          </title>
          <rect
            class="ok"
            x={x * secondWidth}
            y={height - y(second.ok)}
            width={barWidth}
            height={y(second.ok)}
          />
          <rect
            class="bad"
            x={x * secondWidth}
            y={height - y(sum(second))}
            width={barWidth}
            height={y(second.fail + second.info)}
          />
        </g>
      ))}
    </svg>
  );
}
