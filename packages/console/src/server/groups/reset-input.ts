/** The schema of the target of an offset reset. */
import { Type } from "typebox";

const partition = { topic: Type.String(), partition: Type.Integer({ minimum: 0 }) };
const offset = Type.Integer({ minimum: 0 });

/** More do not fit into one request to the coordinator. */
const partitionsMax = 20_000;

export const partitionListSchema = Type.Array(Type.Object(partition), { maxItems: partitionsMax });
const offsetListSchema = Type.Array(Type.Object({ ...partition, offset }), { maxItems: partitionsMax });
/** `current` is the committed offset that the preview has shown; null if there was none. Without it nothing is compared. */
export const plannedOffsetsSchema = Type.Array(
  Type.Object({ ...partition, offset, current: Type.Optional(Type.Union([offset, Type.Null()])) }),
  { maxItems: partitionsMax },
);

export const resetTargetSchema = Type.Union([
  Type.Object({ to: Type.Union([Type.Literal("earliest"), Type.Literal("latest"), Type.Literal("current")]) }),
  Type.Object({ offset }),
  Type.Object({ shiftBy: Type.Integer() }),
  Type.Object({ time: Type.Number() }),
  Type.Object({ offsets: offsetListSchema }),
]);
