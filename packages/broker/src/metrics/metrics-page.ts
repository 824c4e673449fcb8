/** A page of metrics in chunks, written in time slices so that clients are not delayed. */
import { type Clock, TimeSlice } from "@samsa/env";
import { type IncrementalMetricsWrite, PrometheusTextWriter } from "./metrics-text.ts";

export async function* renderMetricsPage(
  clock: Clock,
  write: (text: PrometheusTextWriter) => IncrementalMetricsWrite,
): AsyncGenerator<string> {
  const slice = new TimeSlice(clock);
  const text = new PrometheusTextWriter();
  for (const waits of write(text)) {
    if (waits === undefined && !slice.isOver) continue;
    yield text.take();
    await waits;
    await slice.pause();
  }
  yield text.take();
}
