/**
 * Shared loops of the generated codecs, for fields that are structs or arrays of structs.
 *
 * Invariant: the field's name and the element's index are prepended to the path of an error. Produce and Fetch have
 * their own loops, because a loop for a single struct is faster.
 */
import { addElementToErrorPath, addFieldToErrorPath } from "./protocol-error.ts";
import type { Reader } from "./reader.ts";
import type { Writer } from "./writer.ts";

/** Reads a struct in the given version. */
export type StructReader<Struct> = (reader: Reader, version: number) => Struct;
/** Writes a struct in the given version. */
export type StructWriter<Struct> = (writer: Writer, version: number, message: Struct) => void;

export function readField<Struct>(reader: Reader, version: number, read: StructReader<Struct>, field: string): Struct {
  try {
    return read(reader, version);
  } catch (error) {
    throw addFieldToErrorPath(error, field);
  }
}

export function readElements<Struct>(
  reader: Reader,
  version: number,
  length: number,
  read: StructReader<Struct>,
  field: string,
): Struct[] {
  const elements: Struct[] = [];
  try {
    while (elements.length < length) elements.push(read(reader, version));
  } catch (error) {
    throw addElementToErrorPath(error, field, elements.length);
  }
  return elements;
}

export function writeField<Struct>(
  writer: Writer,
  version: number,
  value: Struct,
  write: StructWriter<Struct>,
  field: string,
): void {
  try {
    write(writer, version, value);
  } catch (error) {
    throw addFieldToErrorPath(error, field);
  }
}

export function writeElements<Struct>(
  writer: Writer,
  version: number,
  elements: readonly Struct[],
  write: StructWriter<Struct>,
  field: string,
): void {
  let index = 0;
  try {
    for (const element of elements) {
      write(writer, version, element);
      index++;
    }
  } catch (error) {
    throw addElementToErrorPath(error, field, index);
  }
}
