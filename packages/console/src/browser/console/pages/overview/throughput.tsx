/** A small chart of the records written per second. */
import { useEffect, useMemo, useRef } from "react";
import UPlot from "uplot";
import "uplot/dist/uPlot.min.css";
import { formatCount } from "../../../look/format.ts";
import type { ApiResult } from "../../api.ts";

type ThroughputProps = Pick<ApiResult<"readThroughput">, "written" | "stepMs">;

const heightPixels = 140;

const minuteOf = (seconds: number): string =>
  new Date(seconds * 1000).toLocaleTimeString("en-GB", { hour: "2-digit", minute: "2-digit" });

export function ThroughputChart({ written, stepMs }: ThroughputProps) {
  const container = useRef<HTMLDivElement>(null);
  const rates = useMemo(() => written.map(({ records }) => records / (stepMs / 1000)), [written, stepMs]);
  useEffect(() => {
    const element = container.current;
    if (element === null) return;
    // The colours depend on the theme, so they are read again for each drawing.
    const style = getComputedStyle(element);
    const axis = {
      stroke: () => style.color,
      grid: { stroke: () => style.borderTopColor, width: 1 },
      ticks: { show: false },
    };
    const chart = new UPlot(
      {
        width: element.clientWidth,
        height: heightPixels,
        legend: { show: false },
        cursor: { show: false },
        scales: { y: { range: (_, __, most) => [0, Math.max(1, most * 1.1)] } },
        series: [{}, { stroke: () => style.outlineColor, width: 2, points: { show: false } }],
        axes: [
          { ...axis, size: 28, values: (_, values) => values.map(minuteOf) },
          { ...axis, size: 64, values: (_, values) => values.map((value) => `${formatCount(value)}/s`) },
        ],
      },
      [written.map(({ fromMs }) => fromMs / 1000), rates],
      element,
    );
    const resized = new ResizeObserver(() => chart.setSize({ width: element.clientWidth, height: heightPixels }));
    resized.observe(element);
    return () => {
      resized.disconnect();
      chart.destroy();
    };
  }, [written, rates]);
  const most = Math.round(Math.max(0, ...rates));
  const last = Math.round(rates.at(-1) ?? 0);
  return (
    <div
      className="chart"
      ref={container}
      role="img"
      aria-label={`At most ${formatCount(most)} records a second, and ${formatCount(last)} at the end.`}
    />
  );
}
