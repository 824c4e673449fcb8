/** The codes of the codecs in a batch's attributes. */
export const compression = { NONE: 0, GZIP: 1, SNAPPY: 2, LZ4: 3, ZSTD: 4 } as const;
export type Compression = (typeof compression)[keyof typeof compression];
