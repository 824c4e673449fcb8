/**
 * The messages by which a transaction locks and commits at the *lock server*: the one server that writes all tables,
 * whichever server has their copies. A request is a SELECT with the JSON of a `LeaseRequest` in a property, so it has
 * the user's login. The response has an empty row for each second of waiting, and then the JSON of a `LeaseReply`.
 *
 * A *lease* is what the lock server keeps for one transaction: its row locks, and the records that it has added. Most
 * operations are the methods of `WriteLease`. `begin` precedes a statement that writes a table, and `guard` one that
 * reads a table for a constraint. `reserve` takes serial numbers, and `add` sends records before `commit`.
 */

import { isPlainObject } from "@samsa/values";

export const leaseRequestProperty = "request.samsa.write";

/** The key and all values are in Base64. `partition` is set if the row is not where its key's hash points. */
export type EncodedRecord = readonly [
  source: string,
  key: string | null,
  value: string | null,
  timestamp: number,
  partition?: number | null,
  headers?: readonly (readonly [name: string, value: string | null])[],
];

export type LeaseOperation =
  | {
      readonly type: "begin";
      readonly source: string;
      readonly isLock?: boolean | undefined;
      readonly timeoutMs: number;
    }
  | { readonly type: "guard"; readonly source: string; readonly timeoutMs: number }
  | {
      readonly type: "reserve";
      readonly source: string;
      readonly column: string;
      readonly count: number;
      readonly above: string;
      readonly isAboveRows?: boolean | undefined;
      readonly isRetiring?: boolean | undefined;
      readonly timeoutMs: number;
    }
  | { readonly type: "lock"; readonly rows: readonly string[]; readonly hasMore: boolean; readonly timeoutMs: number }
  | { readonly type: "add" | "commit"; readonly records: readonly EncodedRecord[] }
  | { readonly type: "release"; readonly kept: number }
  | { readonly type: "renew" | "close" };

export type LeaseRequest = LeaseOperation & {
  /** The lock server's id, because another process can have its endpoint by now. */
  readonly server: string;
  readonly lease: string;
  readonly isFirst: boolean;
  /** The number of the last change of the catalogue that the sender has replayed. */
  readonly after: number;
};

export type LeaseResult = string | boolean | undefined;

/** With `changed` and `unavailable`, the request has had no effect. */
export type LeaseReply =
  /** `after` is the number of the last change of the catalogue that the lock server has replayed. */
  | { readonly status: "done"; readonly result: LeaseResult; readonly lockCount: number; readonly after: number }
  | { readonly status: "failed"; readonly message: string; readonly condition: string | undefined }
  | { readonly status: "changed" | "unavailable" };

/** The lock server ends a lease after this time without a request, because the sender may be dead. */
export const leaseTimeoutMs = 8000;

type Check = (value: unknown) => boolean;

const isText: Check = (value) => typeof value === "string";
const isBoolean: Check = (value) => typeof value === "boolean";
const isFlag: Check = (value) => isBoolean(value ?? false);
const isCount: Check = (value) => Number.isSafeInteger(value) && (value as number) >= 0;
const isDuration: Check = (value) => typeof value === "number" && value >= 0;
const listOf =
  (check: Check): Check =>
  (value) =>
    Array.isArray(value) && value.every(check);
const isBytes: Check = (value) => value === null || isText(value);
const isHeader: Check = (value) => Array.isArray(value) && isText(value[0]) && isBytes(value[1]);
const isRecord: Check = (value) =>
  Array.isArray(value) &&
  isText(value[0]) &&
  [value[1], value[2]].every(isBytes) &&
  Number.isSafeInteger(value[3]) &&
  isCount(value[4] ?? 0) &&
  listOf(isHeader)(value[5] ?? []);

const common = { server: isText, lease: isText, isFirst: isBoolean, after: Number.isSafeInteger };
const fieldsByType: Readonly<Record<LeaseOperation["type"], Readonly<Record<string, Check>>>> = {
  begin: { source: isText, isLock: isFlag, timeoutMs: isDuration },
  guard: { source: isText, timeoutMs: isDuration },
  reserve: {
    source: isText,
    column: isText,
    count: isCount,
    above: (value) => typeof value === "string" && /^\d{1,19}$/.test(value),
    isAboveRows: isFlag,
    isRetiring: isFlag,
    timeoutMs: isDuration,
  },
  lock: { rows: listOf(isText), hasMore: isBoolean, timeoutMs: isDuration },
  add: { records: listOf(isRecord) },
  commit: { records: listOf(isRecord) },
  release: { kept: isCount },
  renew: {},
  close: {},
};

export function decodeLeaseRequest(text: string): LeaseRequest {
  const request: unknown = JSON.parse(text);
  if (isPlainObject(request)) {
    const { type } = request;
    const fields = Object.entries(fieldsByType).find(([name]) => name === type)?.[1];
    if (fields && Object.entries({ ...common, ...fields }).every(([name, check]) => check(request[name])))
      return request as LeaseRequest;
  }
  throw new Error(`The property ${leaseRequestProperty} is invalid.`);
}
