/** Records that wait in line, the oldest first. */
import type { Delivery } from "../delivery.ts";
import type { EncodedRecord } from "./encoded-record.ts";

export interface WaitingRecord {
  readonly record: EncodedRecord;
  readonly delivery: Delivery;
  /** A time of the monotonic clock. */
  readonly sentMs: number;
}

/** After so many records have left, their slots in the array are freed. */
const leftMax = 1000;

export class RecordQueue {
  #records: WaitingRecord[] = [];
  #left = 0;

  get length(): number {
    return this.#records.length - this.#left;
  }

  get first(): WaitingRecord | undefined {
    return this.#records[this.#left];
  }

  push(waiting: WaitingRecord): void {
    this.#records.push(waiting);
  }

  /** Returns undefined when the record is not in this line. */
  remove(delivery: Delivery): WaitingRecord | undefined {
    const found = this.#records.findIndex((waiting, index) => index >= this.#left && waiting.delivery === delivery);
    return found < 0 ? undefined : this.#records.splice(found, 1)[0];
  }

  shift(): WaitingRecord | undefined {
    const { first } = this;
    if (first === undefined) return undefined;
    this.#left++;
    if (this.#left >= leftMax && this.#left * 2 > this.#records.length) {
      this.#records = this.#records.slice(this.#left);
      this.#left = 0;
    }
    return first;
  }
}
