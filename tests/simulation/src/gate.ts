/** Blocks the clients: there must be no writes between a restart and the check of the logs. */
export class ClientGate {
  #waiting: (() => void)[] = [];
  #closed = true;

  get isClosed(): boolean {
    return this.#closed;
  }

  close(): void {
    this.#closed = true;
  }

  open(): void {
    this.#closed = false;
    for (const resolve of this.#waiting.splice(0)) resolve();
  }

  async pass(): Promise<void> {
    while (this.#closed) await new Promise<void>((resolve) => this.#waiting.push(resolve));
  }
}

/** A gate that is always open, for clients that need not wait. */
export const openGate: Pick<ClientGate, "pass"> = { async pass() {} };
