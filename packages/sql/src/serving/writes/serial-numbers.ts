/** The next numbers of a serial column: above those of the table's rows, of its deleted rows and of the transaction's loads. */

import type { DataSource } from "../../language/sources/source.ts";
import { type CurrentRowsOptions, hasCurrentCopy } from "./current-copy.ts";
import { readHighestNumber } from "./stored-rows.ts";
import { highestNumber } from "./table-records.ts";
import type { LeaseWait, SerialRequest, WriteLease } from "./write-lease.ts";

/** Returns the first of the numbers. */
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

/** Resolves when no later row can get a number up to `highest`, also after a restart. */
export async function retireNumbers(
  source: DataSource,
  { column, highest }: { readonly column: string; readonly highest: bigint },
  { lease, wait }: { readonly lease: WriteLease; readonly wait: LeaseWait },
): Promise<void> {
  await lease.reserve(source, { column, count: 0, above: highest, isAboveRows: true, isRetiring: true }, wait);
}
