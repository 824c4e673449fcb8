/**
 * Stands for a part of the client that is still to be loaded. The first call of a method loads it.
 *
 * Invariants: the part gets all calls in the order in which they were made. If it cannot be loaded and nobody awaits a
 * call, the next `flush` or `close` rejects with the reason.
 */
import { importClientModule } from "../import-client-module.ts";
import { LazyProxyCallResult } from "./lazy-result.ts";

type Method = (...given: readonly unknown[]) => unknown;
type Members = Readonly<Record<PropertyKey, unknown>>;

export interface LazyProxyOptions {
  /** Its properties until it is loaded. */
  readonly values?: Members;
  /** Called when it is closed and was never used. */
  readonly closed?: () => void;
}

/** All methods must return promises, or an iterator for `for await`. */
export function createLazyProxy<Part extends object>(
  load: () => Promise<Part>,
  { values = {}, closed }: LazyProxyOptions = {},
): Part {
  let part: Members | undefined;
  let loading: Promise<Members> | undefined;
  let isClosed = false;
  let unseen: { readonly error: unknown } | undefined;
  const loaded = (): Promise<Members> => {
    if (loading !== undefined) return loading;
    loading = importClientModule(load) as Promise<Members>;
    // The first reaction, so no later call can overtake those that wait.
    loading.then(
      (found) => {
        part = found;
      },
      () => {
        loading = undefined;
      },
    );
    if (isClosed) call("close", []);
    return loading;
  };
  const call = (name: PropertyKey, given: readonly unknown[]): LazyProxyCallResult => {
    const called = loaded().then((found) => ({ result: (found[name] as Method)(...given) }));
    const result = new LazyProxyCallResult(called);
    called.catch((error: unknown) => {
      if (!result.isSeen) unseen ??= { error };
    });
    return result;
  };
  const throwUnseen = (): void => {
    const failure = unseen;
    unseen = undefined;
    if (failure !== undefined) throw failure.error;
  };
  const close = async (...given: readonly unknown[]): Promise<unknown> => {
    if (loading !== undefined) return call("close", given);
    isClosed = true;
    closed?.();
    return undefined;
  };
  const loop = (): AsyncIterableIterator<unknown> => {
    let found: Promise<AsyncIterator<unknown>> | undefined;
    const now = async (): Promise<AsyncIterator<unknown>> => {
      found ??= loaded().then((each) => (each[Symbol.asyncIterator] as () => AsyncIterator<unknown>)());
      return found;
    };
    return {
      next: async () => (await now()).next(),
      return: async () => (await (await now()).return?.()) ?? { done: true, value: undefined },
      [Symbol.asyncIterator]() {
        return this;
      },
    };
  };
  const memberOf = (name: PropertyKey): unknown => {
    const member = (part ?? values)[name];
    if (part !== undefined) return typeof member === "function" ? member.bind(part) : member;
    if (name in values) return member;
    if (name === "close" || name === Symbol.asyncDispose) return close;
    if (name === Symbol.asyncIterator) return loop;
    // Promises and JSON ask every object for these.
    const isForOthers = typeof name === "symbol" || name === "then" || name === "toJSON";
    return isForOthers ? undefined : (...given: readonly unknown[]) => call(name, given);
  };
  return new Proxy({} as Part, {
    get(_, name) {
      const member = memberOf(name);
      if (unseen === undefined || (name !== "flush" && name !== "close")) return member;
      return async (...given: readonly unknown[]) => {
        await (member as Method)(...given);
        throwUnseen();
      };
    },
  });
}
