/**
 * The version and the type tags of the binary format of rows, which row-bytes.ts describes. The last two tags begin
 * ranges: `smallNumber + n` is the integer n up to 63, and `shortText + n` begins a text of n bytes, up to 127.
 */

export const rowBytesVersion = 1;

/** The first byte of each value. */
export const rowBytesTypeTags = {
  null: 0,
  false: 1,
  true: 2,
  float64: 3,
  int16: 4,
  int32: 5,
  int48: 6,
  bigint: 7,
  negativeBigint: 8,
  text: 9,
  utf16Text: 10,
  bytes: 11,
  array: 12,
  map: 13,
  uuid: 14,
  smallNumber: 64,
  shortText: 128,
} as const;
