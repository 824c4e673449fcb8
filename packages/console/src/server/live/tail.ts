/** New records as they are written. A slow page gets the newest ones, and the number of those it has missed. */
import { Type } from "typebox";
import { defineLiveFeed } from "../operation.ts";
import { isolationSchema } from "../operations/records/read-records.ts";
import { followRecords, mergeTailedRecords, type TailedRecords } from "../records/live-records.ts";
import { partitionPositionSchema } from "../records/to-record-dto.ts";

export const tail = defineLiveFeed({
  input: Type.Object({ topic: Type.String(), from: Type.Array(partitionPositionSchema), isolation: isolationSchema }),
  run: (context, input, push: (state: TailedRecords) => void, signal) =>
    followRecords(context, { ...input, signal }, push),
  join: mergeTailedRecords,
});
