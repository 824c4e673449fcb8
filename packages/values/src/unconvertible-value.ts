/** A value that cannot arrive equal. Conversions return it in place of the value, because throwing is slow. */
import { printDiagnosticJson } from "./json/print-json.ts";

/** Characters of the original in a message. */
const shownLengthMax = 200;

export class UnconvertibleValue {
  /** The value that does not fit. It may be a part of the converted value. */
  readonly original: unknown;
  /** Continues a sentence about the original, such as "is not an integer". */
  readonly reason: string;
  /** Such as `items[2].price`; empty for the whole value. */
  readonly path: string;

  constructor(original: unknown, reason: string, path = "") {
    this.original = original;
    this.reason = reason;
    this.path = path;
  }

  /** The same unconvertible value, seen from the struct, map or list that contains the value. */
  within(step: string | number): UnconvertibleValue {
    const first = typeof step === "number" ? `[${step}]` : step;
    const separator = this.path === "" || this.path.startsWith("[") ? "" : ".";
    return new UnconvertibleValue(this.original, this.reason, first + separator + this.path);
  }

  /** Such as `price: "NaN" is not a decimal`. */
  get message(): string {
    const text = printDiagnosticJson(this.original);
    const shown = text.length > shownLengthMax ? `${text.slice(0, shownLengthMax).toWellFormed()}…` : text;
    return `${this.path === "" ? "" : `${this.path}: `}${shown} ${this.reason}`;
  }
}

export class ConversionError extends Error {
  override readonly name = "ConversionError";
  readonly misfit: UnconvertibleValue;

  constructor(misfit: UnconvertibleValue) {
    super(misfit.message);
    this.misfit = misfit;
  }
}

/** Returns the result of a conversion, or throws ConversionError. */
export function throwIfUnconvertible<T>(result: T | UnconvertibleValue): T {
  if (result instanceof UnconvertibleValue) throw new ConversionError(result);
  return result;
}
