/** What types may need before they can deserialize a record, such as a schema from a registry. */
import type { RecordOrigin } from "./value-type.ts";

/** Headers are only parsed when they are used. */
interface Headers {
  readonly headers: readonly { readonly key: string; readonly value: unknown }[];
}

/** What a type may have for it. */
interface Preparing {
  prepare?(bytes: Buffer, origin?: RecordOrigin): Promise<unknown> | undefined;
}

interface Types {
  readonly key: Preparing;
  readonly value: Preparing;
}

interface RecordToPrepare {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: Headers | undefined;
}

/** Returns undefined if the record can be deserialized now, which is nearly always so. */
export function prepareDeserialization(
  types: Types,
  { key, value, headers }: RecordToPrepare,
): Promise<unknown> | undefined {
  const ofKey = key === null ? undefined : types.key.prepare?.(key, createRecordOrigin(types.key, "key", headers));
  const ofValue =
    value === null ? undefined : types.value.prepare?.(value, createRecordOrigin(types.value, "value", headers));
  return ofKey === undefined || ofValue === undefined ? (ofKey ?? ofValue) : Promise.all([ofKey, ofValue]);
}

/** Undefined for records without headers and for types that do not look at them, so that most records need none. */
export function createRecordOrigin(
  type: Preparing,
  part: "key" | "value",
  headers: Headers | undefined,
): RecordOrigin | undefined {
  if (headers === undefined || type.prepare === undefined) return undefined;
  return {
    part,
    header: (name) => headers.headers.findLast(({ key }) => key === name)?.value as Buffer | null | undefined,
  };
}

/** Resolves with false if the signal aborts first. */
export function waitUntilDeserializable(signal: AbortSignal, preparing: Promise<unknown>): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const giveUp = (): void => resolve(false);
    signal.addEventListener("abort", giveUp, { once: true });
    preparing.finally(() => signal.removeEventListener("abort", giveUp)).then(() => resolve(!signal.aborted), reject);
  });
}
