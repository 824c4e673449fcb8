/** Auction events in the proportions of Nexmark (Tucker and others): of 50, one is a person, three are auctions, 46 are bids. */
import { createRandom } from "../../../../crash/src/random.ts";

export interface AuctionEvent {
  readonly source: "person" | "auction" | "bid" | "side";
  readonly key: number;
  readonly row: Readonly<Record<string, string | number>>;
}

export const sideRows = 1000;
const startMs = Date.UTC(2026, 0, 1, 23, 59, 30);
const letters = "abcdefghijklmnopqrstuvwxyz".repeat(20);

/** Each event has its own millisecond, so that no result depends on ties. */
export function* auctionEvents(count: number, everyMs: number): Generator<AuctionEvent, void, undefined> {
  const random = createRandom(1);
  const word = (length: number): string => letters.substr(random.integer(26), length + random.integer(3));
  const price = (): number => Math.floor(10 ** (2 + random.integer(6000) / 1000));
  // A few ids are busy, and some are used just before they appear.
  const idNear = (newest: number): number =>
    random.chance(0.5) ? newest - (newest % 50) : Math.max(0, newest + 5 - random.integer(100));
  const timeOf = (number: number): string => new Date(startMs + number * everyMs).toISOString().slice(0, -1);
  for (let id = 0; id < sideRows; id++) yield { source: "side", key: id, row: { id, label: `label-${id}` } };
  let [person, auction] = [-1, -1];
  for (let number = 0; number < count; number++) {
    const ts = timeOf(number);
    if (number % 50 === 0) {
      const place = { city: word(6), state: random.pick(["AZ", "CA", "ID", "OR", "WA", "WY"]) };
      yield { source: "person", key: ++person, row: { id: person, name: word(9), ...place, ts, extra: word(150) } };
    } else if (number % 50 <= 3) {
      const offer = { item: word(15), reserve: price(), seller: idNear(person), category: 10 + random.integer(5) };
      const expires = timeOf(number + random.integer(3000));
      yield { source: "auction", key: ++auction, row: { id: auction, ...offer, ts, expires, extra: word(400) } };
    } else {
      const id = random.integer(200);
      const channel = ["Apple", "Google", "Facebook", "Baidu"][id % 8] ?? `channel-${id}`;
      const url = `https://shop.example/${word(5)}/${word(5)}/${word(5)}/item.htm?query=1${id % 5 ? `&channel_id=${id}` : ""}`;
      const key = idNear(auction);
      yield {
        source: "bid",
        key,
        row: { auction: key, bidder: idNear(person), price: price(), channel, url, ts, extra: word(68) },
      };
    }
  }
}
