/** The type of a row's change in the repartition topic of a grouped table. */

import type { ValueType } from "@samsa/client";
import { stateTypeOf } from "@samsa/client/internals";
import { decodeChange, encodeChange } from "../formats/index.ts";
import { delegatePrepareToInnerType, serializeWithoutWrappingError } from "../records/record-bytes.ts";
import type { RowChange } from "../records/stream-record.ts";

export function rowChangeValueType<Value>(type: ValueType<Value>): ValueType<RowChange<Value>> {
  const stateType = stateTypeOf(type);
  const bytesOf = (value: Value | null): Buffer | null =>
    value === null ? null : serializeWithoutWrappingError(stateType, value);
  const fromBytes = (bytes: Buffer | null): Value | null => (bytes === null ? null : type.decode(bytes));
  return {
    encode: ({ value, old }) => encodeChange({ newValue: bytesOf(value), oldValue: bytesOf(old) }),
    decode(bytes) {
      const { newValue, oldValue } = decodeChange(bytes);
      return { value: fromBytes(newValue), old: fromBytes(oldValue) };
    },
    ...delegatePrepareToInnerType(type as never, (bytes) => {
      const { newValue, oldValue } = decodeChange(bytes);
      return [newValue, oldValue];
    }),
  };
}
