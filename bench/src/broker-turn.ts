/** One broker's turn in a round: its lifetime, load by librdkafka, and its figures. */
import { join } from "node:path";
import { paths } from "@samsa/interop-tests/install";
import { run } from "@samsa/interop-tests/processes";
import { type BrokerKind, removeSetup, setUpNode } from "@samsa/interop-tests/targets";
import { Broker, type BrokerOptions } from "./brokers.ts";

const loadScript = join(import.meta.dirname, "..", "clients", "load.py");

export type Measurements = Map<string, number>;

export interface TransferResult {
  readonly seconds: number;
  readonly bytes: number;
  readonly records: number;
}

export async function runLoad<T>(verb: string, ...args: readonly (string | number)[]): Promise<T> {
  const result = await run(paths.python, [loadScript, verb, ...args.map(String)], { timeoutMs: 900_000 });
  return JSON.parse(result.stdout.toString()) as T;
}

/** `work` begins at the first acknowledged produce, `startSeconds` after the process was spawned. */
export async function measureOnOneBroker<T>(
  kind: BrokerKind,
  work: (broker: Broker, startSeconds: number) => Promise<T>,
  options: BrokerOptions & { readonly settings?: Readonly<Record<string, string>> } = {},
): Promise<T> {
  const setup = await setUpNode({ formatBy: kind, properties: { ...options.settings } });
  const startedMs = performance.now();
  const broker = new Broker(kind, setup, options);
  try {
    await broker.ready();
    return await work(broker, (performance.now() - startedMs) / 1000);
  } finally {
    await broker.stop();
    removeSetup(setup);
  }
}

export function sumOf<T>(each: readonly T[], part: (one: T) => number): number {
  return each.reduce((sum, one) => sum + part(one), 0);
}
