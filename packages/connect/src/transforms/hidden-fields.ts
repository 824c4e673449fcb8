/** Kafka's transforms see only the top of a value, so they would pass a secret that is in the rows of a change event. */
import { envelopeOperationOf, isPlainObject } from "@samsa/values";
import { isChangeEvent } from "./debezium-unwrap.ts";

type Fields = Readonly<Record<string, unknown>>;

/** Protobuf can have the operation in a wrapper. */
export const isEnvelope = (value: Fields): boolean =>
  isChangeEvent({ value: { ...value, op: envelopeOperationOf(value) } });

/** `names`: the fields that the transform must mask or remove. */
export function refuseFieldsInRows(value: Fields, names: readonly string[], transform: string): void {
  const isInRow = (name: string): boolean =>
    [value.before, value.after].some((row) => isPlainObject(row) && Object.hasOwn(row, name));
  const missed = names.find((name) => !Object.hasOwn(value, name) && isInRow(name));
  if (missed === undefined || !isEnvelope(value)) return;
  throw new Error(
    `The transform ${transform} cannot hide ${missed}, because that field is inside Debezium's envelope. Put unwrap before the transform, or use column.exclude.list in the source.`,
  );
}
