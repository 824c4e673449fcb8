/**
 * The only error of this package: the bytes are not a valid message, or a message cannot be encoded in the requested
 * version.
 *
 * Invariants: decoding throws nothing else; `path` identifies the field, starting at the message
 * (`FetchRequest.topics[3].partitions[0].fetchOffset`). The path is built while the error propagates, so valid messages
 * have no cost.
 */
export class ProtocolError extends Error {
  override readonly name = "ProtocolError";
  /** The message without the path. */
  readonly reason: string;
  #path: string;

  constructor(path: string, reason: string) {
    super(reason);
    this.#path = path;
    this.reason = reason;
    this.#compose();
  }

  /** The path of the field, starting at the message; empty if the bytes do not belong to a message. */
  get path(): string {
    return this.#path;
  }

  /** Prepends `outer` to the path: the struct, array element or message that contains the field. */
  within(outer: string): this {
    const joint = this.#path === "" || this.#path.startsWith("[") ? "" : ".";
    this.#path = outer + joint + this.#path;
    this.#compose();
    return this;
  }

  #compose(): void {
    this.message = this.#path === "" ? this.reason : `${this.#path}: ${this.reason}`;
  }
}

/** For the catch block of a struct or message: returns the error to rethrow. */
export function addFieldToErrorPath(error: unknown, field: string): unknown {
  return error instanceof ProtocolError ? error.within(field) : error;
}

/** For the catch block of an array's loop: returns the error to rethrow. */
export function addElementToErrorPath(error: unknown, field: string, index: number): unknown {
  return error instanceof ProtocolError ? error.within(`${field}[${index}]`) : error;
}

/** The message does not have this version. */
export function unsupportedVersionError(message: string, version: number): ProtocolError {
  return new ProtocolError(message, `has no version ${version}`);
}

/** Encoding: a field that the version lacks has a value other than its default, and is not ignorable. */
export function fieldNotInVersionError(field: string, version: number): ProtocolError {
  return new ProtocolError(field, `is set, but version ${version} does not have it`);
}

/** Encoding: the field is not nullable in this version. */
export function fieldNotNullableError(field: string, version: number): ProtocolError {
  return new ProtocolError(field, `is null, which version ${version} does not allow`);
}

/** Decoding: a known tag in a version that does not have it, which Kafka rejects as well. */
export function tagNotInVersionError(tag: number, version: number): ProtocolError {
  return new ProtocolError("", `tag ${tag} does not belong to version ${version}`);
}
