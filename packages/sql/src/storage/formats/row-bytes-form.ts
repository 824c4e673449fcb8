/** The version and type tags of rows; row-bytes.ts describes the format. */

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
