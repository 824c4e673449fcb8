/**
 * The operations that the page can call. One file has one operation: its input, whether it reads or writes, and its
 * implementation. The routes, the types of the page, and the read-only mode are derived from it.
 */
import type { Static, TSchema } from "typebox";
import type { ConsoleContext } from "./context.ts";
import type { RequiredPermissions } from "./failure.ts";

type Access = "read" | "write";

interface Operation<Input extends TSchema, Output, Kind extends Access> {
  /** A read-only console refuses all operations that write. */
  readonly access: Kind;
  /** Whether the input has a password, so that it must come over an encrypted connection or from this machine. */
  hasSecrets?(input: Static<Input>): boolean;
  readonly input: Input;
  /** The permissions that the operation needs, for error messages. */
  needs?(input: Static<Input>): RequiredPermissions;
  handle(context: ConsoleContext, input: Static<Input>): Promise<Output>;
}

/**
 * Any operation, for callers that validate the input with its schema. Comparing the exact types would slow down the
 * compiler.
 */
export interface UntypedApiOperation {
  readonly access: Access;
  hasSecrets?(input: never): boolean;
  readonly input: TSchema;
  needs?(input: never): RequiredPermissions;
  handle(context: ConsoleContext, input: never): Promise<unknown>;
}

/** Lets the compiler infer the types of an operation. */
export function defineApiOperation<Input extends TSchema, Output, Kind extends Access>(
  definition: Operation<Input, Output, Kind>,
): typeof definition {
  return definition;
}

/**
 * Live data that is sent while a page is subscribed, such as the end of a log. A new state replaces one that a slow
 * page has not received yet, unless the feed combines them with `join`. When the page stops a feed, the signal aborts,
 * and the states until `run` ends are still sent.
 */
export interface LiveFeed<Input extends TSchema, State> {
  /** A feed that writes reports the progress of a long change. A read-only console refuses it. */
  readonly access?: "write";
  readonly input: Input;
  /** Calls `push` with each new state until the signal aborts. The page shows the error if it rejects. */
  run(context: ConsoleContext, input: Static<Input>, push: (state: State) => void, signal: AbortSignal): Promise<void>;
  /** Combines two states that were not sent yet. */
  join?(older: State, newer: State): State;
}

/** Any feed, for callers that validate the input with its schema. */
export interface UntypedLiveFeed {
  readonly access?: "write";
  readonly input: TSchema;
  run(context: ConsoleContext, input: never, push: (state: unknown) => void, signal: AbortSignal): Promise<void>;
  join?(older: unknown, newer: unknown): unknown;
}

/** Lets the compiler infer the types of a feed. */
export function defineLiveFeed<Input extends TSchema, State>(definition: LiveFeed<Input, State>): typeof definition {
  return definition;
}
