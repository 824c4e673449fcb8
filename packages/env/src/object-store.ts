/**
 * The interface for object stores: named objects that are written whole and read in ranges.
 *
 * Invariants: an object is visible only when it is complete; writing an existing one replaces it; keys are relative and
 * use "/" between their parts. All functions reject with `ObjectStoreError`.
 */

/**
 * `missing`: there is no such object. `refused`: the store does not accept the request, and a retry is useless until a
 * setting is changed. `unavailable`: a retry may succeed.
 */
export type ObjectStoreErrorKind = "missing" | "refused" | "unavailable";

export class ObjectStoreError extends Error {
  override readonly name = "ObjectStoreError";
  readonly problem: ObjectStoreErrorKind;
  constructor(problem: ObjectStoreErrorKind, message: string, options?: ErrorOptions) {
    super(message, options);
    this.problem = problem;
  }
}

/** The content of an object that is being written. The store may read a part several times, to send it again. */
export interface ObjectContent {
  readonly sizeInBytes: number;
  /** Fills `target` from `position` on. */
  read(target: Buffer, position: number): Promise<void>;
}

/** Returns the content of an object that is in memory. */
export function objectContentFromBytes(bytes: Buffer): ObjectContent {
  return {
    sizeInBytes: bytes.length,
    async read(target, position) {
      bytes.copy(target, 0, position);
    },
  };
}

/** Whether a key, or a part of one, has `..` as a folder. File systems and URLs resolve it to the parent folder. */
export function hasParentSegment(key: string): boolean {
  return /(?:^|[/\\])\.\.(?:$|[/\\])/.test(key);
}

/** Throws `ObjectStoreError` if the key names something outside of its store. */
export function checkObjectKey(key: string): void {
  if (hasParentSegment(key))
    throw new ObjectStoreError("refused", `The object key ${key} must not contain ".." as a path segment.`);
}

export interface StoredObject {
  readonly key: string;
  readonly sizeInBytes: number;
}

export interface ObjectStore {
  /** The location for messages: a folder's path, or a URL. */
  readonly location: string;
  put(key: string, content: ObjectContent): Promise<void>;
  /**
   * Writes the object unless there is one with this key. Returns false if there is one. It can be the caller's own: if
   * a response was lost, the object is there, and the retry finds it.
   */
  putNew(key: string, content: Buffer): Promise<boolean>;
  /** Returns the bytes from `from` up to `to` (exclusive), or up to the end of the object if that comes first. */
  get(key: string, range?: { readonly from: number; readonly to: number }): Promise<Buffer>;
  /** Ignores objects that do not exist. */
  delete(keys: readonly string[]): Promise<void>;
  /** Lists the objects whose keys begin with `prefix`, in the order of their keys. */
  list(prefix: string): AsyncIterable<StoredObject>;
}
