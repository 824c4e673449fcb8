/** The rows of a cursor WITH HOLD. They wait on disk, so the cursor keeps no state of a table and little memory. */
import { foregroundSliceMs, TimeSlice, type World } from "@samsa/env";
import { conditionError } from "../../../common/parser/sql-state.ts";
import type { Row } from "../../../common/values/sql-value.ts";
import { estimateBytes } from "../../../common/values/value-bytes.ts";
import { decodeRowBytes } from "../../../storage/formats/read-row.ts";
import { encodeRowBytes } from "../../../storage/formats/write-row.ts";
import { Spool } from "../../copy/spool.ts";
import type { StatementRun } from "../engine.ts";

export interface HeldRowsOptions {
  readonly world: World;
  readonly directory: string;
  /** What all held cursors of the connection keep, and may keep. */
  readonly account: { bytes: number; readonly bytesMax: number };
}

/** Rows are written and read in pieces of about this size in memory. */
const pieceBytes = 64 * 1024;

/** Reads `run` to its end and spools its rows, then yields an empty batch, and then yields the rows from the spool. */
export async function* holdRows(run: StatementRun, { world, directory, account }: HeldRowsOptions): StatementRun {
  await using spool = new Spool(world, directory, "their cursor is closed");
  const slice = new TimeSlice(world.clock, foregroundSliceMs);
  const sizes: number[] = [];
  let heldBytes = 0;
  let count = 0;
  try {
    for await (const rows of inPieces(run)) {
      const bytes = encodeRowBytes(rows);
      if (account.bytes + bytes.length > account.bytesMax)
        throw conditionError(
          "program_limit_exceeded",
          `The cursors WITH HOLD of a connection can keep at most ${account.bytesMax} bytes. Close some, or declare this one without HOLD in a transaction.`,
        );
      account.bytes += bytes.length;
      heldBytes += bytes.length;
      count += rows.length;
      sizes.push(bytes.length);
      await spool.append(bytes);
      if (slice.isOver) await slice.pause();
    }
    yield [];
    let position = 0;
    for (const size of sizes) {
      yield decodeRowBytes(await spool.read(position, size)) as Row[];
      position += size;
    }
    return `SELECT ${count}`;
  } finally {
    account.bytes -= heldBytes;
  }
}

async function* inPieces(run: StatementRun): AsyncGenerator<Row[]> {
  let [piece, bytes]: [Row[], number] = [[], 0];
  for await (const rows of run)
    for (const row of rows) {
      piece.push(row);
      bytes += estimateBytes(row);
      if (bytes < pieceBytes) continue;
      yield piece;
      [piece, bytes] = [[], 0];
    }
  if (piece.length > 0) yield piece;
}
