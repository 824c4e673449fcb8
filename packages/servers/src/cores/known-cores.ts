/** The addresses of a node's other brokers, as one of its processes knows them. */
import type { CoreAddresses, CoreDirectory } from "@samsa/broker";

export class KnownCores implements CoreDirectory {
  readonly announce: CoreDirectory["announce"];
  readonly #listeners: ((others: readonly CoreAddresses[]) => void)[] = [];
  #others: readonly CoreAddresses[] = [];

  constructor(announce: CoreDirectory["announce"]) {
    this.announce = announce;
  }

  get others(): readonly CoreAddresses[] {
    return this.#others;
  }

  update(others: readonly CoreAddresses[]): void {
    this.#others = others;
    for (const listener of this.#listeners) listener(others);
  }

  watch(listener: (others: readonly CoreAddresses[]) => void): void {
    this.#listeners.push(listener);
    listener(this.#others);
  }
}
