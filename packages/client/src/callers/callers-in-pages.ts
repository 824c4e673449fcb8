/**
 * Knows for what the running code was called, in web pages. Browsers have nothing like `AsyncLocalStorage`, but V8's
 * stack traces (Chrome, Edge and others) also name the functions that await the running one. So marked work runs inside
 * of a function with a name of its own, and a reader is found again by the location of its source text.
 *
 * Firefox and Safari know only the functions that are running now. Whoever could wait for itself must therefore not wait
 * forever (`isCallContextReliable`).
 */
export const isCallContextReliable = false;

/** The default of ten frames is often used up by a framework. */
const framesMax = 200;
let works = 0;

/** The part of V8's `CallSite` that is used here. */
interface Frame {
  getFunctionName(): string | null;
  getScriptNameOrSourceURL(): string | null;
  getEnclosingLineNumber?(): number;
  getEnclosingColumnNumber?(): number;
}

interface Mark<Value> {
  readonly name: string;
  readonly value: Value;
}

export class CallContext<Value> {
  readonly #works = new Set<Mark<Value>>();
  #reader: Mark<Value> | undefined;

  get current(): Value | undefined {
    if (this.#works.size === 0 && this.#reader === undefined) return undefined;
    const names = namesOf(stackBehind(currentOf));
    const marks = this.#reader === undefined ? this.#works : [...this.#works, this.#reader];
    for (const { name, value } of marks) if (names.some((each) => each.includes(name))) return value;
    return undefined;
  }

  async run<Result>(value: Value, work: () => Promise<Result>): Promise<Result> {
    const mark = { name: `samsaWork${++works}_`, value };
    const { [mark.name]: named = work } = {
      async [mark.name]() {
        return await work();
      },
    };
    this.#works.add(mark);
    try {
      return await named();
    } finally {
      this.#works.delete(mark);
    }
  }

  markReader(value: Value): void {
    const stack = stackBehind(this.markReader);
    // The first frame is the getter.
    const reader = Array.isArray(stack) ? stack[1] : undefined;
    this.#reader = reader === undefined ? undefined : { name: locationOf(reader), value };
  }
}

const currentOf = Object.getOwnPropertyDescriptor(CallContext.prototype, "current")?.get;

/** Returns V8's frames without those up to `called`; in other browsers the text of the whole stack. */
function stackBehind(called: unknown): readonly Frame[] | string {
  const { prepareStackTrace, stackTraceLimit } = Error;
  try {
    // Some pages have made them read-only.
    Reflect.set(Error, "prepareStackTrace", (_: unknown, frames: unknown) => frames);
    Reflect.set(Error, "stackTraceLimit", framesMax);
    const holder: { readonly stack?: unknown } = {};
    Error.captureStackTrace?.(holder, called as () => unknown);
    return (holder.stack ?? new Error("here").stack ?? "") as readonly Frame[] | string;
  } finally {
    Reflect.set(Error, "prepareStackTrace", prepareStackTrace);
    Reflect.set(Error, "stackTraceLimit", stackTraceLimit);
  }
}

function namesOf(stack: readonly Frame[] | string): readonly string[] {
  if (typeof stack === "string") return [stack];
  return stack.flatMap((frame) => [frame.getFunctionName() ?? "", locationOf(frame)]);
}

/** Where the source text of the function begins. */
function locationOf(frame: Frame): string {
  return `${frame.getScriptNameOrSourceURL()}:${frame.getEnclosingLineNumber?.()}:${frame.getEnclosingColumnNumber?.()};`;
}
