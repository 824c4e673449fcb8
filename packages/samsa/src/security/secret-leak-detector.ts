/** For tests: searches the output of a node and of commands for passwords, keys and tokens. */
import assert from "node:assert/strict";

/** Shorter secrets would be found by chance. */
const lengthMin = 8;

export class SecretLeakDetector {
  /** The encodings in which a secret may appear, each with the secret's name. */
  readonly #forms = new Map<string, string>();

  add(name: string, secret: string | Buffer): void {
    const bytes = Buffer.from(secret);
    assert(bytes.length >= lengthMin, `${name} is too short to search for`);
    const text = bytes.toString("utf8");
    const base64 = bytes.toString("base64").replaceAll("=", "");
    const forms = [bytes.toString("hex"), base64, bytes.toString("base64url")];
    if (Buffer.from(text).equals(bytes)) forms.push(text, JSON.stringify(text).slice(1, -1), encodeURIComponent(text));
    for (const form of forms) this.#forms.set(form.toLowerCase(), name);
  }

  /** Adds a private key by one of its later lines, because the first ones are the same in all keys. */
  addKey(name: string, pem: string): void {
    this.add(name, pem.split("\n")[5] ?? "");
  }

  /** Returns the names of the secrets that the text contains. */
  foundIn(text: string): readonly string[] {
    const lower = text.toLowerCase();
    return [...new Set([...this.#forms].filter(([form]) => lower.includes(form)).map(([, name]) => name))];
  }

  /** Throws if the text contains a secret; the error names it and does not show it. */
  mustNotBeIn(location: string, text: string): void {
    assert.deepEqual(this.foundIn(text), [], `${location} contains a secret`);
  }
}
