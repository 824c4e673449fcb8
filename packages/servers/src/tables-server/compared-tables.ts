/** The routes with which the node's Connect worker compares a table with its database. */
import { randomUUID } from "node:crypto";
import { BoundedMap } from "@samsa/env";
import type { ComparedPage, TableService } from "@samsa/lake";
import { HttpError } from "../http-security/http-error.ts";

export const comparisonPath = "/samsa/tables/:name/comparison/:step";

export interface ComparisonRequest {
  /** Of the previous page. */
  readonly cursor?: string | undefined;
}

/** Each holds a data file in memory. A further one ends the oldest. */
const cursorsMax = 4;

export function createComparisonHandler(
  tables: TableService,
): (table: string, step: string, request: ComparisonRequest) => Promise<object> {
  const cursors = new BoundedMap<string, AsyncGenerator<ComparedPage, void>>(cursorsMax);
  return async (name, step, { cursor }) => {
    if (step === "state") return tables.comparedState(name);
    if (step !== "stored") throw new HttpError(404, `A comparison has no step ${step}.`);
    const pages = cursor === undefined ? tables.comparedRows(name) : cursors.get(`${name} ${cursor}`);
    if (pages === undefined) throw new HttpError(409, "Too many tables are compared at the same time.");
    cursors.delete(`${name} ${cursor}`);
    const page = await pages.next();
    if (page.done) return { columns: [], rows: [] };
    const next = randomUUID();
    cursors.set(`${name} ${next}`, pages);
    return { ...page.value, cursor: next };
  };
}
