/** New records as they are written. A slow page gets the newest ones, and the number of those it has missed. */
import { Type } from "typebox";
import { feed } from "../operation.ts";
import { isolationSchema } from "../operations/read-records.ts";
import { followRecords, mergeNewRecords, type NewRecords } from "../records/live-records.ts";
import { positionSchema } from "../records/to-record-dto.ts";

export const tail = feed({
  input: Type.Object({ topic: Type.String(), from: Type.Array(positionSchema), isolation: isolationSchema }),
  run: (context, input, push: (state: NewRecords) => void, signal) =>
    followRecords(context, { ...input, signal }, push),
  join: mergeNewRecords,
});
