/**
 * Lists a partition's segments for inspection. Finding a segment's largest timestamp may require reading its time
 * index, so long lists are built in time slices.
 */

import { TimeSlice } from "@samsa/env";
import type { SegmentDescription } from "../partition-log-api.ts";
import type { PartitionLogState } from "../partition-state.ts";

/** Rejects with `FileSystemError`. */
export async function describeSegments(state: PartitionLogState): Promise<SegmentDescription[]> {
  const slice = new TimeSlice(state.context.world.clock);
  const described: SegmentDescription[] = [];
  let segment = state.segments.at(0);
  while (segment !== undefined && !state.isClosed) {
    const { baseOffset, sizeInBytes, maxTimestamp } = segment;
    described.push({ baseOffset, sizeInBytes, maxTimestamp });
    if (slice.isOver) await slice.pause();
    // Segments may have been added or removed during the pause.
    segment = state.segments.at(state.segments.floorIndex(baseOffset) + 1);
  }
  return described;
}
