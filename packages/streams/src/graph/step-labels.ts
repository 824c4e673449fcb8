/** Names each step by the call that has added it, because a generated name means nothing to the program's author. */

/** One call can add many steps. */
export interface BuilderCall {
  readonly method: string;
  /** The file and line, such as `shop.ts:12`. */
  readonly location: string | undefined;
  readonly givenName: string | undefined;
}

/** The outermost call that is running. Building is synchronous. */
let currentCall: BuilderCall | undefined;

export class StepLabels {
  readonly calls: Map<string, BuilderCall> = new Map();

  add(step: string): void {
    if (currentCall !== undefined) this.calls.set(step, currentCall);
  }

  /** Returns the step's own name, or for a generated one the call: `mapValues (shop.ts:12)`. */
  of(step: string): string {
    const call = this.calls.get(step);
    if (call === undefined || !/-\d{10}/.test(step)) return step;
    return `${call.method} (${call.location ?? step})`;
  }
}

/** Lets all methods of the class label the steps that they add. */
export function labelCalls({ prototype }: { readonly prototype: object }): void {
  for (const [method, { value: original, ...property }] of Object.entries(
    Object.getOwnPropertyDescriptors(prototype),
  )) {
    if (typeof original !== "function" || method === "constructor") continue;
    const labelled = function (this: object, ...given: readonly unknown[]): unknown {
      if (currentCall !== undefined) return original.apply(this, given);
      currentCall = { method, location: callerOf(labelled), givenName: nameIn(given.at(-1)) };
      try {
        return original.apply(this, given);
      } finally {
        currentCall = undefined;
      }
    };
    const value = Object.defineProperty(labelled, "name", { value: method });
    Object.defineProperty(prototype, method, { ...property, value });
  }
}

/** Omits the folders, because other users of the cluster see the location. */
function callerOf(called: () => unknown): string | undefined {
  const trace: { stack?: unknown } = {};
  Error.captureStackTrace?.(trace, called);
  return /([^/\\( ]+:\d+):\d+\)?$/m.exec(String(trace.stack))?.[1];
}

function nameIn(options: unknown): string | undefined {
  if (typeof options !== "object" || options?.constructor !== Object) return undefined;
  return "name" in options && typeof options.name === "string" ? options.name : undefined;
}
