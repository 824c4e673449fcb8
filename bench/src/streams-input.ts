/** The bids and auctions of `npm run bench -- streams`, and the results that its programs must have. */
import type { Kafka } from "@samsa/client";
import { auctionEvents } from "@samsa/interop-tests/nexmark-events";

export type Program = "count" | "hopping" | "join";

export interface Expectation {
  readonly records: number;
  /** The last count of each key, or how often a join has each key and value. */
  readonly results: ReadonlyMap<string, number>;
}

const eventsPerMs = 5;
const sizeMs = 10_000;
const advanceMs = 2000;

export function increment(counts: Map<string, number>, key: string): void {
  counts.set(key, (counts.get(key) ?? 0) + 1);
}

export async function writeInput(kafka: Kafka, events: number): Promise<Record<Program, Expectation>> {
  await kafka.admin().topics.create(["bid", "auction"].map((name) => ({ name, partitions: 1 })));
  await using producer = kafka.producer();
  const firstMs = Date.now() - events / eventsPerMs;
  const bids: { key: number; price: unknown; timestamp: number }[] = [];
  const auctions = new Map<number, { seller: unknown; timestamp: number }>();
  let number = 0;
  for (const { source, key, row } of auctionEvents(events, 1 / eventsPerMs)) {
    const timestamp = Math.floor(firstMs + number++ / eventsPerMs);
    if (number % 10_000 === 0) await producer.flush();
    if (source === "bid") bids.push({ key, price: row.price, timestamp });
    else if (source === "auction") auctions.set(key, { seller: row.seller, timestamp });
    else continue;
    void producer.send(source, { key: String(key), value: JSON.stringify(row), timestamp });
  }
  const [counts, windows, pairs] = [new Map<string, number>(), new Map<string, number>(), new Map<string, number>()];
  for (const { key, price, timestamp } of bids) {
    increment(counts, String(key));
    for (let startMs = timestamp - (timestamp % advanceMs); startMs > timestamp - sizeMs; startMs -= advanceMs)
      increment(windows, `${key}@${startMs}`);
    const auction = auctions.get(key);
    if (auction !== undefined && Math.abs(auction.timestamp - timestamp) <= sizeMs)
      increment(pairs, `${key} ${price} ${auction.seller}`);
  }
  return {
    count: { records: bids.length, results: counts },
    hopping: { records: bids.length, results: windows },
    join: { records: bids.length + auctions.size, results: pairs },
  };
}
