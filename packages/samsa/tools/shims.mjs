/**
 * What Node 20 and 22 lack. esbuild replaces each use of an exported name in the packages by the export, so the sources
 * stay modern and no global is changed. The runtime's own function is used where it exists.
 */

// Every bundle evaluates this module first, before a missing API can cause an obscure error.
if (process.getBuiltinModule === undefined || URL.parse === undefined) {
  const message = `Samsa requires Node 20.19, or 22.15 or newer; this is Node ${process.versions.node}.`;
  throw Object.assign(new Error(message), { code: "UNSUPPORTED_NODE" });
}

/** @param {string} feature @param {string} version */
function unavailable(feature, version) {
  return new Error(`${feature} requires Node ${version} or newer; this is Node ${process.versions.node}.`);
}

/** @param {unknown} value */
function isErrorShim(value) {
  return types.isNativeError(value) || Object.prototype.toString.call(value) === "[object DOMException]";
}

function withResolversShim() {
  /** @type {Record<"promise" | "resolve" | "reject", unknown>} */
  const result = { promise: undefined, resolve: undefined, reject: undefined };
  result.promise = new Promise((resolve, reject) => {
    result.resolve = resolve;
    result.reject = reject;
  });
  return result;
}

/** @template T, K @param {Iterable<T>} items @param {(item: T, index: number) => K} keyOf @returns {Map<K, T[]>} */
function mapGroupByShim(items, keyOf) {
  const groups = new Map();
  let index = 0;
  for (const item of items) {
    const key = keyOf(item, index++);
    if (groups.has(key)) groups.get(key).push(item);
    else groups.set(key, [item]);
  }
  return groups;
}

/** @template T @param {Iterable<T>} items @param {(item: T, index: number) => PropertyKey} keyOf */
function objectGroupByShim(items, keyOf) {
  return Object.setPrototypeOf(Object.fromEntries(mapGroupByShim(items, keyOf)), null);
}

class AsyncDisposableStackShim {
  /** @type {(AsyncDisposable | Disposable | undefined)[]} */
  #resources = [];

  /** @param {AsyncDisposable | Disposable | undefined} resource */
  use(resource) {
    this.#resources.push(resource);
    return resource;
  }

  /** @param {() => PromiseLike<void>} dispose */
  defer(dispose) {
    this.use({ [Symbol.asyncDispose]: dispose });
  }

  move() {
    const moved = new AsyncDisposableStackShim();
    moved.#resources = this.#resources.splice(0);
    return moved;
  }

  async disposeAsync() {
    if (this.#resources.length === 0) return;
    await using _oldest = this.#resources.shift();
    await this.disposeAsync();
  }

  [Symbol.asyncDispose]() {
    return this.disposeAsync();
  }
}

/**
 * Marks a raw value in the output of `JSON.stringify`. It is random, so that no user's text contains it.
 * @type {string | undefined}
 */
let rawMarker;
let stringifyDepth = 0;

/** Samsa's raw values are numbers, whose text needs no escapes. */
class RawJsonShim {
  /** @param {string} text */
  constructor(text) {
    if (typeof JSON.parse(text) !== "number") throw unavailable("Raw JSON other than a number", "22");
    rawMarker ??= process.getBuiltinModule("node:crypto").randomUUID();
    this.rawJSON = text;
  }

  toJSON() {
    if (stringifyDepth === 0) throw unavailable(`JSON.stringify of the exact number ${this.rawJSON}`, "22");
    return rawMarker + this.rawJSON;
  }
}

/** @param {Parameters<typeof JSON.stringify>} args */
function stringifyShim(...args) {
  stringifyDepth++;
  try {
    const text = nativeStringify(...args);
    if (rawMarker === undefined || !text?.includes(rawMarker)) return text;
    return text.replaceAll(new RegExp(`"${rawMarker}([^"]+)"`, "g"), "$1");
  } finally {
    stringifyDepth--;
  }
}

/** Returns `node:zlib`. Where it has no zstd, those functions fail with the version that they need. */
export function loadZlibWithZstdErrors() {
  const zlib = process.getBuiltinModule("node:zlib");
  if (zlib.zstdCompress !== undefined) return zlib;
  const failure = () => unavailable("zstd compression", "22.15");
  const fail = () => {
    throw failure();
  };
  /** @param {unknown} _bytes @param {unknown} _options @param {(error: Error) => void} done */
  const failLater = (_bytes, _options, done) => process.nextTick(done, failure());
  return {
    ...zlib,
    zstdCompressSync: fail,
    zstdDecompressSync: fail,
    createZstdDecompress: fail,
    zstdCompress: failLater,
    zstdDecompress: failLater,
  };
}

const { types } = process.getBuiltinModule("node:util");
const { isError = isErrorShim } = Error;
const { withResolvers: unboundWithResolvers = withResolversShim } = Promise;
const withResolvers = unboundWithResolvers.bind(Promise);
const { groupBy: mapGroupBy = mapGroupByShim } = Map;
const { groupBy: objectGroupBy = objectGroupByShim } = Object;
const { rawJSON = (text) => new RawJsonShim(text), isRawJSON = (value) => value instanceof RawJsonShim } =
  /** @type {{ rawJSON?: (text: string) => object, isRawJSON?: (value: unknown) => boolean }} */ (JSON);
const { stringify: nativeStringify } = JSON;
const stringify = "rawJSON" in JSON ? nativeStringify : stringifyShim;
const { AsyncDisposableStack: Stack = AsyncDisposableStackShim } = globalThis;

export {
  isError as "Error.isError",
  isRawJSON as "JSON.isRawJSON",
  mapGroupBy as "Map.groupBy",
  objectGroupBy as "Object.groupBy",
  rawJSON as "JSON.rawJSON",
  Stack as AsyncDisposableStack,
  stringify as "JSON.stringify",
  withResolvers as "Promise.withResolvers",
};
