/** The replies of Redis that mean success. Every other reply is an error, after which the batch is written again. */
import { messageWithCauses } from "../../connect-error.ts";

export type RedisCommand = readonly [name: keyof typeof successes, ...parameters: string[]];

/** As ioredis returns them for a pipeline or a transaction. */
export type RedisReplies = readonly (readonly [error: Error | null, reply: unknown])[];

const isCount = (reply: unknown): boolean => Number.isSafeInteger(reply) && (reply as number) >= 0;

const successes = {
  set: (reply: unknown) => reply === "OK",
  del: isCount,
  hdel: isCount,
  hset: isCount,
  hsetnx: isCount,
  hget: (reply: unknown) => typeof reply === "string",
  hgetall: (reply: unknown) => typeof reply === "object" && reply !== null && !Array.isArray(reply),
} as const;

/** Returns undefined if the user lacks a permission for the commands or their keys. */
export function unlessForbidden<Result>(work: Promise<Result>): Promise<Result | undefined> {
  return work.catch((error) => (messageWithCauses(error).includes("NOPERM") ? undefined : Promise.reject(error)));
}

/** Also looks at the cause, and at the errors that have aborted a transaction. */
export function hasRedisErrorCode(error: unknown, codes: readonly string[]): boolean {
  if (!Error.isError(error)) return false;
  const { message, cause, previousErrors = [] } = error as Error & { readonly previousErrors?: readonly Error[] };
  if (codes.some((code) => message.startsWith(`${code} `))) return true;
  return [cause, ...previousErrors].some((each) => hasRedisErrorCode(each, codes));
}

/** Returns the value of each reply. Throws unless every command has succeeded. */
export function unwrapRedisReplies(commands: readonly RedisCommand[], replies: RedisReplies | null): unknown[] {
  if (replies?.length !== commands.length)
    throw new Error(`Redis sent ${replies?.length ?? 0} replies for ${commands.length} commands.`);
  return commands.map(([name, key], at) => {
    const [error, reply] = replies[at] ?? [];
    if (error === null && successes[name](reply)) return reply;
    const reason = error?.message ?? `unexpected reply ${JSON.stringify(reply)?.slice(0, 100)}`;
    throw new Error(`Redis did not execute ${name.toUpperCase()} ${key?.slice(0, 200)}: ${reason}`, { cause: error });
  });
}
