/**
 * A page tells its handler by hashes which rows it has, so that the first frame of any query can refer to them. That
 * needs no state in the handler, and no knowledge of which query continues which. The hashes are short and can collide,
 * so such a frame has the digest of its result, which the page checks.
 *
 * A hash covers one row, or a block of rows in a page with very many. The handler finds a block at any position.
 */
import type { KnownRows } from "./protocol.ts";

/** Hashes make no request longer than this. The common rules of AWS's firewall refuse a body of more than 8 KiB. */
export const requestLengthMax = 8000;
/** 31 bits in base 36. */
const hashLength = 6;
const factor = 0x01000193;

/** `usedLength` is that of the rest of the request. */
export function knownRowsOf(rows: readonly string[], usedLength: number): KnownRows | undefined {
  const hashesMax = Math.floor((requestLengthMax - usedLength) / hashLength);
  if (rows.length === 0 || hashesMax < 1) return undefined;
  const blockRows = Math.ceil(rows.length / hashesMax);
  const hashAt = blockHashesOf(rows, blockRows);
  let hashes = "";
  for (let at = 0; at + blockRows <= rows.length; at += blockRows)
    hashes += hashAt(at).toString(36).padStart(hashLength, "0");
  return { hashes, blockRows };
}

/** Returns the JSON of each `RowEdit`, whose runs are those of the known rows; undefined if there is no run. */
export function editsOfKnownRows({ hashes, blockRows }: KnownRows, rows: readonly string[]): string[] | undefined {
  if (blockRows > rows.length) return undefined;
  const starts = new Map<number, number>();
  for (let at = 0; at < hashes.length; at += hashLength)
    starts.set(Number.parseInt(hashes.slice(at, at + hashLength), 36), (at / hashLength) * blockRows);
  const hashAt = blockHashesOf(rows, blockRows);
  const startAt = (at: number): number | undefined =>
    at + blockRows > rows.length ? undefined : starts.get(hashAt(at));
  const edits: string[] = [];
  let hasRun = false;
  for (let at = 0; at < rows.length;) {
    const from = startAt(at);
    let count = from === undefined ? 1 : blockRows;
    while (from !== undefined && startAt(at + count) === from + count) count += blockRows;
    edits.push(from === undefined ? (rows[at] as string) : JSON.stringify({ from, count }));
    hasRun ||= from !== undefined;
    at += count;
  }
  return hasRun ? edits : undefined;
}

/** Returns the hash of the block at a position. It is a polynomial of its rows' hashes, so each takes one step. */
function blockHashesOf(rows: readonly string[], blockRows: number): (at: number) => number {
  const prefixes = [0];
  let [prefix, power] = [0, 1];
  for (const row of rows) {
    let hash = 1;
    for (let at = 0; at < row.length; at++) hash = Math.imul(hash ^ (hash >>> 16) ^ row.charCodeAt(at), 0xc2b2ae35);
    prefix = (Math.imul(prefix, factor) + hash) | 0;
    prefixes.push(prefix);
  }
  for (let count = 0; count < blockRows; count++) power = Math.imul(power, factor);
  return (at) => ((prefixes[at + blockRows] as number) - Math.imul(prefixes[at] as number, power)) >>> 1;
}
