/** Fields that a decoder skips. The public declarations reach this file, so it must not import protobufjs. */

/** Gets each field that the decoder has skipped. It has a `name` if the schema has its number, with another wire type. */
export type SkippedFieldListener = (number: number, name: string | undefined) => void;

export function throwOnWireTypeMismatch(_: number, name: string | undefined): void {
  if (name !== undefined) throw new Error(`the field ${name} has another type than in the schema`);
}
