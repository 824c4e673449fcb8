/** Makes the changes of a transaction permanent. */

import { commitWrites } from "./execute-write.ts";
import type { SessionTransaction } from "./session-state.ts";
import type { WriteContext } from "./write-owner.ts";

/** The transaction has no changes and no locks afterwards, also after an error. */
export async function commitTransaction({ pending }: SessionTransaction, context: WriteContext): Promise<void> {
  try {
    await commitWrites(pending, context);
  } finally {
    pending.truncate();
  }
}
