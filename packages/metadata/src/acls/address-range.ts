/** CIDR ranges as the host of an ACL: `10.0.0.0/8` matches every address with the same first 8 bits (KIP-1276). */
import { hostAddressToBytes } from "./host-address.ts";

interface AddressRange {
  readonly bytes: Buffer;
  /** The prefix length in bits. */
  readonly commonBits: number;
}

export function isAddressRange(host: string): boolean {
  return host.includes("/");
}

/** Returns undefined if the text is not a valid range. */
function parseRange(text: string): AddressRange | undefined {
  const match = /^([^/]+)\/(\d{1,3})$/.exec(text);
  const bytes = hostAddressToBytes(match?.[1] ?? "");
  if (match === null || bytes === undefined) return undefined;
  const commonBits = Number(match[2]);
  return commonBits <= bytes.length * 8 ? { bytes, commonBits } : undefined;
}

/** Returns why the host of a new ACL is invalid, or undefined if it is valid. */
export function addressRangeError(host: string): string | undefined {
  if (!isAddressRange(host) || parseRange(host) !== undefined) return undefined;
  return `Invalid CIDR notation '${host}': expected an address and a prefix length, such as 10.0.0.0/8`;
}

/** An IPv4 address never matches an IPv6 range. */
export function isAddressInRange(host: string, rangeText: string): boolean {
  const range = parseRange(rangeText);
  const bytes = hostAddressToBytes(host);
  if (range === undefined || bytes === undefined || bytes.length !== range.bytes.length) return false;
  const { commonBits } = range;
  const wholeBytes = commonBits >> 3;
  if (bytes.compare(range.bytes, 0, wholeBytes, 0, wholeBytes) !== 0) return false;
  const restBits = commonBits & 7;
  if (restBits === 0) return true;
  const mask = 0xff00 >> restBits;
  return ((bytes.readUInt8(wholeBytes) ^ range.bytes.readUInt8(wholeBytes)) & mask & 0xff) === 0;
}
