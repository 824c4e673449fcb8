/**
 * `uniform`, the default: the number of partitions per member differs by at most one, and members keep as many of
 * theirs as that allows.
 */

import { inHashOrder } from "../../runtime/hash-order.ts";
import { javaHash } from "../../runtime/java-hash.ts";
import { assignHeterogeneous } from "./assign-heterogeneous.ts";
import { assignHomogeneous } from "./assign-homogeneous.ts";
import type { Assignor } from "./assignor.ts";

export const uniformAssignor: Assignor = (group) => {
  const members = inHashOrder(group.members, ({ id }) => javaHash(id));
  return group.isUniform ? assignHomogeneous({ ...group, members }) : assignHeterogeneous({ ...group, members });
};
