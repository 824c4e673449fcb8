/** A source that also knows the record after its head. A failure to read that record waits until the head is taken. */
import type { RawRecord } from "@samsa/client/internals";
import type { RecordSource } from "./record-source.ts";

export class LookaheadSource implements RecordSource {
  readonly partition: number;
  head: RawRecord | undefined;
  position: number;
  readonly #source: RecordSource;
  #positionAfterHead = 0;
  /** Resolves when `#source` has its next record. */
  #filling: Promise<void> | undefined;

  constructor(source: RecordSource) {
    this.#source = source;
    this.partition = source.partition;
    this.position = source.position;
  }

  get following(): RawRecord | undefined {
    return this.#source.head;
  }

  get isOver(): boolean {
    return this.head === undefined && this.#filling === undefined && this.#source.isOver;
  }

  async fill(): Promise<void> {
    if (this.head !== undefined) return;
    const source = this.#source;
    await (this.#filling ?? source.fill());
    this.#filling = undefined;
    this.head = source.head;
    this.position = source.position;
    if (this.head === undefined) return;
    source.take();
    this.#positionAfterHead = source.position;
    this.#filling = source.fill();
    await this.#filling.catch(() => {});
  }

  take(): void {
    this.head = undefined;
    this.position = this.#positionAfterHead;
  }
}
