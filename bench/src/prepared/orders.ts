/** Records as production sends them: JSON orders of about 400 bytes, with a key and a header. Each run has the same. */
import { SeededPrng } from "@samsa/env/simulated";
import type { RecordToWrite } from "@samsa/protocol/records";

export class Orders {
  readonly #random = new SeededPrng(1);
  readonly #words = Array.from({ length: 400 }, () =>
    String.fromCharCode(...this.#random.bytes(4 + this.#random.integer(7)).map((byte) => 97 + (byte % 26))),
  );

  json(): string {
    const random = this.#random;
    return JSON.stringify({
      orderId: random
        .bytes(16)
        .toString("hex")
        .replace(/(.{8})(.{4})(.{4})(.{4})/, "$1-$2-$3-$4-"),
      customerId: random.integer(1e6),
      createdAt: 1_800_000_000_000 + random.integer(1e7),
      status: ["created", "paid", "shipped"][random.integer(3)],
      address: { street: this.#text(2), city: this.#text(1), zip: 10_000 + random.integer(90_000) },
      items: Array.from({ length: 1 + random.integer(3) }, () => ({
        sku: random.integer(1e5),
        name: this.#text(2),
        quantity: 1 + random.integer(5),
        price: random.integer(1e4) / 100,
      })),
      note: this.#text(6),
    });
  }

  records(count: number): RecordToWrite[] {
    return Array.from({ length: count }, () => ({
      timestamp: Date.now(),
      key: Buffer.from(`customer-${this.#random.integer(1e6)}`),
      value: Buffer.from(this.json()),
      headers: [{ key: "source", value: Buffer.from(this.#text(1)) }],
    }));
  }

  #text(words: number): string {
    return Array.from({ length: words }, () => this.#words[this.#random.integer(this.#words.length)]).join(" ");
  }
}
