/**
 * The system calls for zero copy, through `node:ffi` (docs/internals/network.md#zero-copy). No caller needs `errno`:
 * after a failure it makes the ordinary call, which reports the cause.
 */
import { withoutExperimentalWarning } from "../platform/experimental.ts";

export interface ZeroCopySystemCalls {
  /** Returns how many bytes the socket has accepted; 0 if it is full, and after any error. */
  sendFile(socket: number, file: number, position: number, length: number): number;
  /** Like `sendFile`, for bytes that should share a packet with what is sent next. */
  sendAhead(socket: number, bytes: Buffer): number;
  /** Returns what `setSentAttribute` has stored; undefined if there is nothing, and after any error. */
  sentAttribute(file: number): number | undefined;
  /** Stores a position as an extended attribute of the file; returns false if that fails. */
  setSentAttribute(file: number, position: number): boolean;
  /** Fills `target` from the page cache. Returns false if bytes are missing there, or the file system cannot tell. */
  readWithoutWaiting(file: number, target: Buffer, position: number): boolean;
  /** Whether all these bytes are in the page cache; false if that cannot be determined. */
  isCached(file: number, position: number, length: number): boolean;
}

/** These have a 64-bit `off_t`, and the constants below. */
const architectures: readonly string[] = ["x64", "arm64"];
const MSG_MORE = 0x8000;
const RWF_NOWAIT = 8;
const PROT_READ = 1;
const MAP_SHARED = 1;
const attributeName = "user.samsa.sent";
/** Since Linux 6.5. The C library has no function for it. */
const SYS_cachestat = 451n;
const MAP_FAILED = 2n ** 64n - 1n;

let loaded: { readonly calls: ZeroCopySystemCalls | undefined } | undefined;

/** Returns undefined on other systems than 64-bit Linux, and if Node has no `node:ffi` or does not permit it. */
export function loadZeroCopySystemCalls(): ZeroCopySystemCalls | undefined {
  loaded ??= {
    calls:
      process.platform === "linux" && architectures.includes(process.arch)
        ? withoutExperimentalWarning(load)
        : undefined,
  };
  return loaded.calls;
}

function load(): ZeroCopySystemCalls | undefined {
  try {
    const ffi = process.getBuiltinModule("node:ffi");
    return ffi === undefined ? undefined : bind(ffi);
  } catch {
    return undefined;
  }
}

function bind(ffi: typeof import("node:ffi")): ZeroCopySystemCalls {
  const { functions: libc } = ffi.dlopen(null, {
    getpagesize: { arguments: [], return: "i32" },
    sendfile: { arguments: ["i32", "i32", "pointer", "u64"], return: "i64" },
    send: { arguments: ["i32", "pointer", "u64", "i32"], return: "i64" },
    preadv2: { arguments: ["i32", "pointer", "i32", "i64", "i32"], return: "i64" },
    fgetxattr: { arguments: ["i32", "pointer", "pointer", "u64"], return: "i64" },
    fsetxattr: { arguments: ["i32", "pointer", "pointer", "u64", "i32"], return: "i32" },
    mmap: { arguments: ["pointer", "u64", "i32", "i32", "i32", "i64"], return: "pointer" },
    mincore: { arguments: ["pointer", "u64", "pointer"], return: "i32" },
    syscall: { arguments: ["i64", "i32", "pointer", "pointer", "i32"], return: "i64" },
    munmap: { arguments: ["pointer", "u64"], return: "i32" },
  });
  const pageBytes = libc.getpagesize();
  const offset = new BigInt64Array(1);
  const vector = new BigUint64Array(2);
  const mark = Buffer.alloc(6);
  /** The five counts of `cachestat`, which begin with the cached pages. */
  const cacheStatus = new BigUint64Array(5);
  let residency = new Uint8Array(0);
  return {
    sendFile(socket, file, position, length) {
      offset[0] = BigInt(position);
      return Math.max(0, Number(libc.sendfile(socket, file, offset, BigInt(length))));
    },
    sendAhead: (socket, bytes) => Math.max(0, Number(libc.send(socket, bytes, BigInt(bytes.length), MSG_MORE))),
    sentAttribute: (file) => (libc.fgetxattr(file, attributeName, mark, 6n) === 6n ? mark.readUIntBE(0, 6) : undefined),
    setSentAttribute(file, position) {
      mark.writeUIntBE(position, 0, 6);
      return libc.fsetxattr(file, attributeName, mark, 6n, 0) === 0;
    },
    readWithoutWaiting(file, target, position) {
      vector[0] = ffi.getRawPointer(target);
      vector[1] = BigInt(target.length);
      return Number(libc.preadv2(file, vector, 1, BigInt(position), RWF_NOWAIT)) === target.length;
    },
    isCached(file, position, length) {
      const start = position - (position % pageBytes);
      const pages = Math.ceil((position + length - start) / pageBytes);
      vector[0] = BigInt(position);
      vector[1] = BigInt(length);
      if (libc.syscall(SYS_cachestat, file, vector, cacheStatus, 0) === 0n && Number(cacheStatus[0]) === pages)
        return true;
      // `mincore` looks at each page, but also works on older kernels and on overlayfs.
      if (residency.length < pages) residency = new Uint8Array(pages);
      const size = BigInt(pages * pageBytes);
      // The mapping is never accessed, so it causes no page faults.
      const address = libc.mmap(0n, size, PROT_READ, MAP_SHARED, file, BigInt(start));
      if (address === MAP_FAILED) return false;
      const result = libc.mincore(address, size, residency);
      libc.munmap(address, size);
      return result === 0 && residency.subarray(0, pages).every((page) => (page & 1) === 1);
    },
  };
}
