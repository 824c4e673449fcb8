/**
 * Write transactions of LMDB that last several turns of the event loop.
 *
 * LMDB's writer thread waits for such a transaction, and `process.exit()` waits for that thread. So an open transaction
 * is rolled back at the exit, which lmdb-js has no public function for.
 */
// biome-ignore-all lint/style/noRestrictedGlobals: LMDB is outside of the World, and only exists in a real process.
import type { RootDatabase } from "lmdb";

interface NativeEnvironment {
  abortTxn(): void;
  resumeWriting(): void;
}

/** Each environment has at most one open transaction. */
const open = new Set<NativeEnvironment>();

function rollBackAll(): void {
  for (const native of open) {
    native.abortTxn();
    native.resumeWriting();
  }
}

/** Nothing is written if `write` rejects, or if the process exits before it ends. */
export async function writeInTransaction(
  environment: RootDatabase<Buffer, Buffer>,
  write: () => Promise<void>,
): Promise<void> {
  const native = (environment as unknown as { readonly env: NativeEnvironment }).env;
  await environment.childTransaction(async () => {
    if (open.size === 0) process.on("exit", rollBackAll);
    open.add(native);
    try {
      await write();
    } finally {
      open.delete(native);
      if (open.size === 0) process.off("exit", rollBackAll);
    }
  });
}
