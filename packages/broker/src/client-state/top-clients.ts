/** Counts which clients have recently created entries, in bounded memory: old counts are halved until they vanish. */

export interface ClientIdentity {
  readonly clientId: string;
  /** In Kafka's format: `/127.0.0.1`. */
  readonly clientHost: string;
}

interface ClientCount {
  /** With `*` for its numbers. */
  readonly clientId: string;
  readonly address: string;
  count: number;
}

const countedMax = 10_000;
const clientsMax = 1000;
const clientIdLengthMax = 100;
/** A heavy client has created this share of the recent entries, and this many. */
const heavyShareMin = 0.1;
const heavyCountMin = 10;

export class TopClients {
  readonly #counts = new Map<string, ClientCount>();
  #total = 0;

  add(client: ClientIdentity): void {
    while (this.#total >= countedMax || this.#counts.size >= clientsMax) this.#halve();
    const { key, ...name } = nameOf(client);
    const known = this.#counts.get(key);
    if (known === undefined) this.#counts.set(key, { ...name, count: 1 });
    else known.count++;
    this.#total++;
  }

  isHeavy(client: ClientIdentity): boolean {
    const count = this.#counts.get(nameOf(client).key)?.count ?? 0;
    return count >= Math.max(heavyCountMin, this.#total * heavyShareMin);
  }

  /** The client with the largest share of the recent entries. */
  get first(): { readonly clientId: string; readonly address: string; readonly share: number } | null {
    const [first] = [...this.#counts.values()].sort((a, b) => b.count - a.count);
    if (first === undefined) return null;
    return { clientId: first.clientId, address: first.address, share: first.count / this.#total };
  }

  #halve(): void {
    this.#total = 0;
    for (const [key, client] of this.#counts) {
      client.count >>= 1;
      this.#total += client.count;
      if (client.count === 0) this.#counts.delete(key);
    }
  }
}

/** Libraries put a counter or a random id into the client id of each instance, such as `producer-17`. */
function nameOf(client: ClientIdentity): { key: string; clientId: string; address: string } {
  const clientId = client.clientId
    .slice(0, clientIdLengthMax)
    .replace(/[a-z\d]+/gi, (word) => (/\d/.test(word) ? "*" : word))
    .replace(/\*(-\*)+/g, "*");
  const address = client.clientHost.slice(1);
  return { key: `${address} ${clientId}`, clientId, address };
}
