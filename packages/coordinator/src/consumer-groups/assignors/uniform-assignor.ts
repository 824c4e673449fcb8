/**
 * `uniform`, the default: the number of partitions per member differs by at most one, and members keep as many of
 * theirs as that allows.
 */

import { javaStringHashCode, sortInJavaHashOrder } from "@samsa/protocol";
import { assignForDifferentSubscriptions } from "./assign-heterogeneous.ts";
import { assignForSameSubscriptions } from "./assign-homogeneous.ts";
import type { Assignor } from "./assignor.ts";

export const uniformAssignor: Assignor = (group) => {
  const members = sortInJavaHashOrder(group.members, ({ id }) => javaStringHashCode(id));
  return group.isUniform
    ? assignForSameSubscriptions({ ...group, members })
    : assignForDifferentSubscriptions({ ...group, members });
};
