/**
 * Gives a statement the next numbers of a serial or identity column. No sequence is stored. Instead, new numbers begin
 * above every number that may be in use:
 *
 *     in the table's rows         read here from the table's copy, or else by the lease from the topic
 *     in the transaction's loads  its uncommitted large COPY statements
 *     in deleted rows             stored by `retireNumbers`, and added by the lease
 *     in open transactions        remembered by the server that keeps the lease
 *
 * The *lease* is the transaction's connection to the one server that gives out locks and numbers. For example, if the
 * rows have 1 to 7 and the rows 8 and 9 were deleted, an INSERT of two rows gets 10 and 11.
 */

import type { DataSource } from "../../language/sources/source.ts";
import { type CurrentRowsOptions, hasCurrentCopy } from "./current-copy.ts";
import { readHighestNumber } from "./stored-rows.ts";
import { highestNumber } from "./table-records.ts";
import type { LeaseWait, SerialRequest, WriteLease } from "./write-lease.ts";

/**
 * Reserves `request.count` consecutive numbers, and returns the first. Rows from before the transaction's own TRUNCATE
 * … RESTART IDENTITY are not read.
 */
export async function reserveNumbers(
  source: DataSource,
  request: SerialRequest,
  { lease, wait }: { readonly lease: WriteLease; readonly wait: LeaseWait },
  options: CurrentRowsOptions,
): Promise<bigint> {
  const { column } = request;
  const loads = options.pending?.loadsOf(source.topic) ?? [];
  const restart = loads.findLastIndex(({ truncation }) => truncation === "restart identity");
  const highest =
    restart >= 0 ? 0n : hasCurrentCopy(source) ? await readHighestNumber(source, column, options) : undefined;
  const loaded = loads.slice(restart + 1).map((load) => load.highest.get(column));
  const above = highestNumber([request.above, highest, ...loaded]);
  return lease.reserve(source, { ...request, above, isAboveRows: highest !== undefined }, wait);
}

/**
 * Called before rows lose their numbers. Resolves when no later row can get a number up to `highest`, even after a
 * restart of the server.
 */
export async function retireNumbers(
  source: DataSource,
  { column, highest }: { readonly column: string; readonly highest: bigint },
  { lease, wait }: { readonly lease: WriteLease; readonly wait: LeaseWait },
): Promise<void> {
  await lease.reserve(source, { column, count: 0, above: highest, isAboveRows: true, isRetiring: true }, wait);
}
