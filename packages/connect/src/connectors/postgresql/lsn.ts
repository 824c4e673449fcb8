/** Positions in PostgreSQL's write-ahead log. */

/** The form in which SQL has them, such as `16/B374D848`. */
export function formatLsn(lsn: bigint): string {
  const half = (bits: bigint): string => (bits & 0xffff_ffffn).toString(16).toUpperCase();
  return `${half(lsn >> 32n)}/${half(lsn)}`;
}

/** Throws if the text is no position. */
export function parseLsn(text: string): bigint {
  const [, high, low] = /^([0-9A-F]{1,8})\/([0-9A-F]{1,8})$/i.exec(text) ?? [];
  if (high === undefined || low === undefined) throw new Error(`${text} is not a valid LSN, such as 16/B374D848`);
  return (BigInt(`0x${high}`) << 32n) | BigInt(`0x${low}`);
}
