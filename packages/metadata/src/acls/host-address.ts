/**
 * Client addresses as ACLs name them, in Java's format: 10.0.0.1 or 0:0:0:0:0:0:0:1. An IPv4 client on a dual-stack
 * socket (::ffff:10.0.0.1) counts as IPv4.
 */

const v4Bytes = 4;
const v6Bytes = 16;
const v4MappedPrefix = Buffer.from("00000000000000000000ffff", "hex");

/** Returns text that is not an address unchanged, such as `*` or the name of a simulated host. */
export function normalizeHostAddress(text: string): string {
  const bytes = hostAddressToBytes(text);
  return (bytes && hostAddressFromBytes(bytes)) ?? text;
}

/** Returns the address as 4 or 16 bytes, or undefined if the text is not an address. */
export function hostAddressToBytes(text: string): Buffer | undefined {
  const bytes = v4BytesOf(text) ?? v6BytesOf(text);
  return bytes !== undefined && isV4Mapped(bytes) ? bytes.subarray(v4MappedPrefix.length) : bytes;
}

/** Returns undefined if the bytes are not an address. */
export function hostAddressFromBytes(bytes: Buffer): string | undefined {
  if (bytes.length === v4Bytes) return bytes.join(".");
  if (bytes.length !== v6Bytes) return undefined;
  if (isV4Mapped(bytes)) return bytes.subarray(v4MappedPrefix.length).join(".");
  const groups = Array.from({ length: 8 }, (_, index) => bytes.readUInt16BE(2 * index).toString(16));
  return groups.join(":");
}

function isV4Mapped(bytes: Buffer): boolean {
  return bytes.length === v6Bytes && bytes.subarray(0, v4MappedPrefix.length).equals(v4MappedPrefix);
}

function v4BytesOf(address: string): Buffer | undefined {
  const parts = address.split(".");
  if (parts.length !== 4 || !parts.every((part) => /^\d{1,3}$/.test(part) && Number(part) < 256)) return undefined;
  return Buffer.from(parts.map(Number));
}

function v6BytesOf(address: string): Buffer | undefined {
  const [text = ""] = address.split("%");
  if (!text.includes(":")) return undefined;
  const last = text.slice(text.lastIndexOf(":") + 1);
  const v4 = v4BytesOf(last);
  const hex =
    v4 === undefined ? text : `${text.slice(0, -last.length)}${v4.toString("hex", 0, 2)}:${v4.toString("hex", 2)}`;
  const [before = "", after, ...more] = hex.split("::");
  if (more.length > 0) return undefined;
  const groupsOf = (part: string) => (part === "" ? [] : part.split(":"));
  const head = groupsOf(before);
  const tail = groupsOf(after ?? "");
  const missing = 8 - head.length - tail.length;
  if (after === undefined ? missing !== 0 : missing < 1) return undefined;
  const groups = [...head, ...Array<string>(missing).fill("0"), ...tail];
  if (!groups.every((group) => /^[0-9a-f]{1,4}$/i.test(group))) return undefined;
  return Buffer.from(groups.map((group) => group.padStart(4, "0")).join(""), "hex");
}
