/**
 * Splits a JAAS text into tokens like Java's StreamTokenizer:
 * - a word begins with a letter, `_` or `$`, and may also contain digits, `.` and `-`;
 * - single and double quotes enclose any text within one line, with `\n`, `\"`, octal and similar escapes;
 * - a token that begins with a digit, `.` or `-` is a number, which is never valid;
 * - `/* … *\/`, and everything on a line after any other `/`, is a comment.
 *
 * Invariant: errors never contain any of the text, since it may include a secret.
 */
import { ConfigurationError } from "../configuration-error.ts";

export interface JaasToken {
  readonly kind: "word" | "quoted" | "number" | "sign" | "end";
  /** The unescaped content of quoted text; otherwise the token as written. */
  readonly text: string;
  /** The quote character, if the text was quoted. */
  readonly quote?: string | undefined;
  readonly start: number;
}

/** White space, control characters and comments. */
const skipped = /(?:[^!-\uffff]|\/\*[\s\S]*?(?:\*\/|$)|\/[^\n\r]*)*/y;
const number = /-?(?=[0-9.])[0-9]*\.?[0-9]*/y;
const doubleQuoted = /"((?:[^"\\\n\r]|\\[\s\S])*)"?/y;
const singleQuoted = /'((?:[^'\\\n\r]|\\[\s\S])*)'?/y;
const words = {
  /** In `sasl.jaas.config`. */
  property: /[A-Za-z_$\u00a0-\uffff][A-Za-z_$\u00a0-\uffff0-9.-]*/y,
  /** In Java login configuration files. */
  file: /[A-Za-z_$*\u00a0-\uffff][A-Za-z_$*\u00a0-\uffff0-9.-]*/y,
};

const escapes: Readonly<Record<string, string>> = { a: "\x07", b: "\b", f: "\f", n: "\n", r: "\r", t: "\t", v: "\v" };

export class JaasTokenizer {
  readonly #text: string;
  readonly #word: RegExp;
  #at = 0;
  #token: JaasToken;

  constructor(text: string, form: keyof typeof words) {
    this.#text = text;
    this.#word = words[form];
    this.#token = this.#cut();
  }

  /** The next token, without consuming it. */
  get next(): JaasToken {
    return this.#token;
  }

  take(): JaasToken {
    const token = this.#token;
    this.#token = this.#cut();
    return token;
  }

  isNext(sign: string): boolean {
    return this.#token.kind === "sign" && this.#token.text === sign;
  }

  /** `expected` completes the message "expected … at line 1, character 20". */
  takeSign(sign: string, expected: string): void {
    if (!this.isNext(sign)) throw this.error(expected);
    this.take();
  }

  /** Returns an error with the position of the next token. */
  error(expected: string): ConfigurationError {
    const before = this.#text.slice(0, this.#token.start);
    const lineStart = before.lastIndexOf("\n") + 1;
    const line = before.split("\n").length;
    return new ConfigurationError(`expected ${expected} at line ${line}, character ${before.length - lineStart + 1}`);
  }

  #cut(): JaasToken {
    this.#match(skipped);
    const start = this.#at;
    if (start >= this.#text.length) return { kind: "end", text: "", start };
    const numeral = this.#match(number);
    if (numeral !== undefined) return { kind: "number", text: "", start };
    const word = this.#match(this.#word);
    if (word !== undefined) return { kind: "word", text: word[0], start };
    const quoted = this.#match(doubleQuoted) ?? this.#match(singleQuoted);
    if (quoted !== undefined) return { kind: "quoted", text: unescaped(quoted[1] ?? ""), quote: quoted[0][0], start };
    this.#at++;
    return { kind: "sign", text: this.#text[start] ?? "", start };
  }

  #match(pattern: RegExp): RegExpExecArray | undefined {
    pattern.lastIndex = this.#at;
    const match = pattern.exec(this.#text);
    if (match === null) return undefined;
    this.#at = pattern.lastIndex;
    return match;
  }
}

function unescaped(text: string): string {
  return text.replace(/\\(?:([0-3][0-7]{2}|[0-7]{1,2})|([\s\S]))/g, (_, octal?: string, letter = "") =>
    octal === undefined ? (escapes[letter] ?? letter) : String.fromCharCode(Number.parseInt(octal, 8)),
  );
}
