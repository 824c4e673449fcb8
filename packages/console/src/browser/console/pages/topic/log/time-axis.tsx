/** The time axis below the log: a histogram of records, and a handle that shows the offsets at a time. */

import { useEffect, useRef, useState } from "react";
import { useApi } from "../../../reading.ts";
import { formatTime } from "../format-time.ts";
import { interpolateOffsets, recordsPerInterval } from "./history.ts";
import { useOffsetHistory } from "./use-history.ts";

const steps = 2000;

export interface OffsetsAtTimestamp {
  readonly time: number;
  readonly offsets: ReadonlyMap<number, number>;
}

interface TimeAxisProps {
  readonly topic: string;
  readonly partitions: number;
  /** Shown below the axis until a time is selected. */
  readonly hint: string;
  readonly moment: OffsetsAtTimestamp | undefined;
  readonly setMoment: (moment: OffsetsAtTimestamp | undefined) => void;
  readonly readFrom: (time: number) => void;
}

export function TimeAxis({ topic, partitions, hint, moment, setMoment, readFrom }: TimeAxisProps) {
  const history = useOffsetHistory(topic, partitions, moment === undefined);
  const requestExactly = useNewest(topic, setMoment);
  const [oldest, newest] = [history[0]?.time, history.at(-1)?.time];
  if (oldest === undefined || newest === undefined) return null;
  const drag = (time: number): void => {
    const isNow = time >= newest;
    setMoment(isNow ? undefined : { time, offsets: interpolateOffsets(history, time) });
    requestExactly(isNow ? undefined : time);
  };
  return (
    <div className="time-axis">
      <div className="time-line">
        <Arrivals
          counts={recordsPerInterval(history)}
          share={((moment?.time ?? newest) - oldest) / (newest - oldest)}
        />
        <input
          type="range"
          aria-label="Look at the log at an earlier time"
          aria-valuetext={moment === undefined ? "now" : formatTime(moment.time)}
          min={oldest}
          max={newest}
          step={Math.max(1, Math.floor((newest - oldest) / steps))}
          value={moment?.time ?? newest}
          onChange={({ currentTarget }) => drag(currentTarget.valueAsNumber)}
        />
      </div>
      <div className="time-words">
        <span className="quiet">{formatTime(oldest)}</span>
        {moment === undefined ? (
          <span className="quiet" aria-live="polite">
            {hint}
          </span>
        ) : (
          <span className="time-moment">
            <strong>{formatTime(moment.time)}</strong>
            <button type="button" className="button" onClick={() => readFrom(moment.time)}>
              Read from here
            </button>
            <button type="button" className="button" onClick={() => drag(newest)}>
              Back to now
            </button>
          </span>
        )}
        <span className="quiet">now</span>
      </div>
    </div>
  );
}

/** A bar for each number of records. Those after the selected time are pale. */
function Arrivals({ counts, share }: { readonly counts: readonly number[]; readonly share: number }) {
  const most = Math.max(1, ...counts);
  return (
    <svg viewBox={`0 0 ${counts.length} 1`} preserveAspectRatio="none" aria-hidden="true">
      {counts.map((count, at) => {
        const height = count === 0 ? 0 : Math.max(0.05, count / most);
        const isLater = at + 0.5 > share * counts.length;
        return (
          // biome-ignore lint/suspicious/noArrayIndexKey: a bar is its index
          <rect key={at} className={isLater ? "later" : ""} x={at + 0.06} width={0.88} y={1 - height} height={height} />
        );
      })}
    </svg>
  );
}

/** While the handle is dragged, only one request is in flight, and the next one is for the latest time. */
function useNewest(topic: string, setMoment: (moment: OffsetsAtTimestamp) => void): (time: number | undefined) => void {
  const requested = useRef<number>(undefined);
  const [pendingTime, setPendingTime] = useState<number>();
  const input = pendingTime === undefined ? undefined : { topic, times: [pendingTime] };
  const { data } = useApi("offsetsAtTime", input, { refreshMs: false, startsEmpty: true });
  useEffect(() => {
    const [found] = data ?? [];
    if (found === undefined) return;
    const { time, offsets } = found;
    const isLatest = requested.current === time;
    if (isLatest) setMoment({ time, offsets: new Map(offsets.map(({ partition, offset }) => [partition, offset])) });
    setPendingTime(isLatest ? undefined : requested.current);
  }, [data, setMoment]);
  return (time) => {
    requested.current = time;
    setPendingTime((current) => current ?? time);
  };
}
