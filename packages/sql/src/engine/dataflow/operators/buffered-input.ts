/** The input of an operator that collects its changes until the next flush. `buffer` counts their memory. */

import { estimateBytes } from "../../../common/values/value-bytes.ts";
import type { ChangeSet } from "../../../storage/stores/change-set.ts";
import type { ChangeContext, Emit } from "./operator.ts";

export function bufferedInput(changes: ChangeSet, { buffer }: Pick<ChangeContext, "buffer">): Emit {
  return (row, weight) => {
    changes.add(row, weight);
    buffer(estimateBytes(row));
  };
}
