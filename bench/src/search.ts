/**
 * `npm run bench -- search`: how many records a second the console searches. A node serves its page, and this process
 * sends requests as the page does, over its WebSocket.
 */
import { Kafka } from "@samsa/client";
import { startNode } from "samsa";

const topic = "orders";
const partitions = 4;
const cities = ["Oslo", "Lima", "Kyoto", "Accra", "Quito"];

interface Size {
  readonly records: number;
  readonly rounds: number;
}

const full: Size = { records: 1_000_000, rounds: 7 };
const quick: Size = { records: 100_000, rounds: 3 };

/** What is searched for. None of it stops early: fewer records match than one search returns. */
const searches = [
  { name: "a text that is nowhere", input: { text: "ORD-none" } },
  { name: "a text in 1 of 10,000 records", input: { text: "7777-7777" } },
  { name: "a field: json.total > 999990", input: { filter: "json.total > 999990" } },
] as const;

export async function runSearchBench(name: "quick" | "full"): Promise<void> {
  const { records, rounds } = name === "quick" ? quick : full;
  await using node = await startNode({ topics: { [topic]: partitions }, consolePort: 0 });
  await fill(node.bootstrapServers, records);
  if (node.consoleAddress === undefined) throw new Error("The node has no page.");
  const live = new URL("/live", node.consoleAddress);
  for (const { name: what, input } of searches) {
    const rates: number[] = [];
    for (let round = 0; round < rounds; round++) rates.push(await search(live, input, records));
    const sorted = rates.toSorted((a, b) => a - b).map((rate) => Math.round(rate).toLocaleString("en"));
    console.log(`${what}: ${sorted[rounds >> 1]} records/s (${sorted[0]} to ${sorted.at(-1)})`);
  }
}

async function fill(bootstrap: string, records: number): Promise<void> {
  await using kafka = new Kafka({ brokers: bootstrap });
  const producer = kafka.producer();
  for (let index = 0; index < records; index++) {
    const group = String(index % 10_000).padStart(4, "0");
    const value = JSON.stringify({
      orderId: `ORD-${index}`,
      customer: { id: index % 5000, city: cities[index % cities.length] },
      total: index,
      note: `${group}-${group}`,
      lines: [{ article: "A-1", count: 3 }],
    });
    producer.send(topic, { key: `customer-${index % 5000}`, value });
    if (index % 10_000 === 0) await producer.flush();
  }
  await producer.flush();
}

interface SearchMessage {
  readonly state?: { readonly searched: number; readonly isDone: boolean };
  readonly error?: { readonly message: string };
}

/** Returns the records per second, from the request to the last state. */
async function search(address: URL, input: object, records: number): Promise<number> {
  const socket = new WebSocket(address, { headers: { origin: address.origin } });
  await new Promise((resolve, reject) => {
    socket.onopen = resolve;
    socket.onerror = () => reject(new Error("The console's server does not answer."));
  });
  const startedMs = performance.now();
  const ended = Promise.withResolvers<void>();
  socket.onmessage = ({ data }) => {
    const { state, error } = JSON.parse(String(data)) as SearchMessage;
    if (error !== undefined) ended.reject(new Error(error.message));
    else if (!state?.isDone) socket.send(JSON.stringify({ id: 1, taken: true }));
    else if (state.searched === records) ended.resolve();
    else ended.reject(new Error(`Only ${state.searched} records were searched.`));
  };
  const from = Array.from({ length: partitions }, (_, partition) => ({ partition, offset: 0 }));
  socket.send(JSON.stringify({ id: 1, feed: "search", input: { topic, from, ...input } }));
  await ended.promise;
  const seconds = (performance.now() - startedMs) / 1000;
  socket.close();
  return records / seconds;
}
