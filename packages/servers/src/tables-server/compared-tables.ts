/** The routes with which the node's Connect worker compares a table with its database. */
import { randomUUID } from "node:crypto";
import { BoundedMap } from "@samsa/env";
import type { RecordToCompare, RowDigest, TableService } from "@samsa/lake";
import { HttpError } from "../http-security/http-error.ts";

export const comparisonPath = "/samsa/tables/:name/comparison/:step";

/** Bytes are in base64. */
export type RecordAsJson = readonly [key: string | null, value: string | null, headers: [string, string | null][]];

export interface ComparisonRequest {
  readonly sample?: RecordAsJson | undefined;
  readonly records?: readonly RecordAsJson[];
  /** Of the previous page. */
  readonly cursor?: string | undefined;
}

/** Each holds a data file in memory. A further one ends the oldest. */
const cursorsMax = 4;

const bytesOf = (text: string | null): Buffer | null => (text === null ? null : Buffer.from(text, "base64"));

const recordOf = ([key, value, headers]: RecordAsJson): RecordToCompare => ({
  key: bytesOf(key),
  value: bytesOf(value),
  headers: headers.map(([name, text]) => ({ key: name, value: bytesOf(text) })),
});

export function createComparisonHandler(
  tables: TableService,
): (table: string, step: string, request: ComparisonRequest) => Promise<object> {
  const cursors = new BoundedMap<string, AsyncGenerator<RowDigest[], void>>(cursorsMax);
  return async (name, step, { sample: given, records = [], cursor }) => {
    const sample = given && recordOf(given);
    if (step === "state") return tables.comparedState(name);
    if (step === "expected")
      return { rows: await (await tables.comparedRows(name)).expected(sample, records.map(recordOf)) };
    if (step !== "stored") throw new HttpError(404, `A comparison has no step ${step}.`);
    const pages =
      cursor === undefined
        ? (await tables.comparedRows(name)).stored(sample, tables.writerOf(name).versions.warehouse)
        : cursors.get(`${name} ${cursor}`);
    if (pages === undefined) throw new HttpError(409, "Too many tables are compared at the same time.");
    cursors.delete(`${name} ${cursor}`);
    const page = await pages.next();
    if (page.done) return { rows: [] };
    const next = randomUUID();
    cursors.set(`${name} ${next}`, pages);
    return { rows: page.value, cursor: next };
  };
}
