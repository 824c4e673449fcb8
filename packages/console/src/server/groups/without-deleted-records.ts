/** Kafka's lag also counts the unread records that were deleted, although no consumer will ever get them. */
import type { Admin } from "@samsa/client";
import { findOffsetGaps } from "@samsa/client/internals";
import type { GroupPosition } from "./finished-groups.ts";

/** Moves the positions of each group that are below the start of their log to that start. */
export async function withoutDeletedRecords<Position extends GroupPosition>(
  admin: Admin,
  groups: readonly (readonly Position[])[],
): Promise<Position[][]> {
  const gaps = await findOffsetGaps(
    admin,
    groups.map((own) => ({ offsets: own.map((each) => ({ ...each, offset: each.offset ?? null })), assigned: [] })),
  );
  return groups.map((positions, index) => {
    const deleted = new Map(gaps[index]?.map(({ topic, partition, records }) => [`${topic} ${partition}`, records]));
    return positions.map((position) => {
      const { topic, partition, offset, lag } = position;
      const records = deleted.get(`${topic} ${partition}`);
      if (records === undefined || offset == null || lag == null) return position;
      return { ...position, offset: offset + records, lag: Math.max(0, lag - records) };
    });
  });
}
