/** The input of the migrated application, and the output of a run without interruptions. */
import type { WrittenRecords } from "./written-records.ts";

export interface Sent {
  readonly key: string;
  readonly value: string | null;
  readonly timestamp: number;
}

interface Order extends Sent {
  readonly value: string;
}

const customerCount = 7;
const itemCount = 5;
const windowMs = 10_000;
const betweenOrdersMs = 150;

const customerOf = (number: number): string => `customer${number % customerCount}`;
const townOf = (customer: string): string => `town of ${customer}`;

/** Written before the first order. */
export function towns(startMs: number): Sent[] {
  return Array.from({ length: customerCount }, (_, number) => {
    const key = customerOf(number);
    return { key, value: townOf(key), timestamp: startMs };
  });
}

export function order(startMs: number, number: number): Order {
  const timestamp = startMs + (number + 1) * betweenOrdersMs;
  return { key: customerOf(number), value: `item${(number * 3) % itemCount}`, timestamp };
}

/** Adds the expected output of an order. */
export function addExpected(written: WrittenRecords, application: string, { key, value, timestamp }: Order): void {
  const addCount = (topic: string, counted: string): void =>
    written.add(topic, counted, String((written.of(topic).get(counted)?.length ?? 0) + 1));
  written.add(`${application}-placed`, key, `${value} to ${townOf(key)}`);
  addCount(`${application}-item-totals`, value);
  addCount(`${application}-window-totals`, `${key} from ${timestamp - (timestamp % windowMs)}`);
}

interface PricedCarts {
  readonly carts: readonly Sent[];
  readonly prices: readonly Sent[];
  /** The result of the foreign-key join, by customer. */
  readonly priced: ReadonlyMap<string, string>;
}

/**
 * The changes of one round. Carts are added, deleted, moved to another item, or left alone, so that the subscriptions of
 * earlier rounds are needed too. Some items have no price.
 */
export function pricedCarts(startMs: number, round: number): PricedCarts {
  const timestamp = startMs + round;
  const prices = Array.from({ length: itemCount }, (_, number) => {
    return { key: `item${number}`, value: (number + round) % 3 === 0 ? null : String(round), timestamp };
  });
  const cartsIn = (each: number): Sent[] =>
    Array.from({ length: 60 }, (_, number) => {
      const version = number + Math.floor(each / ((number % 3) + 1));
      return { key: `customer${number}`, value: version % 4 === 0 ? null : `item${version % itemCount}`, timestamp };
    });
  const [before, now] = [round === 0 ? [] : cartsIn(round - 1), cartsIn(round)];
  const priced = new Map<string, string>();
  for (const { key, value: item } of now) {
    const price = prices.find((each) => each.key === item)?.value;
    if (price) priced.set(key, `${item} for ${price}`);
  }
  return { carts: now.filter(({ value }, index) => value !== before[index]?.value), prices, priced };
}
