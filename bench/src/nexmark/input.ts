/** The events as encoded records, which each run gets in topics of its own. */
import { type AuctionEvent, auctionEvents } from "@samsa/interop-tests/nexmark-events";
import { murmur2PartitionForKey } from "@samsa/protocol";

export type Source = AuctionEvent["source"];
export const partitionCount = 3;
const allSources: readonly Source[] = ["person", "auction", "bid", "side"];
/** Persons and auctions are 8 % of the events, which would be too little work to measure. */
const factorWithoutBids = 5;

export interface InputRecord {
  readonly source: Source;
  readonly record: { readonly key: string; readonly value: Buffer; readonly partition: number };
}

export interface Input {
  readonly sources: readonly Source[];
  readonly warmUp: readonly InputRecord[];
  readonly measured: readonly InputRecord[];
  /** The events of the measured part. As in Nexmark, this includes those of the sources that are not read. */
  readonly events: number;
}

function encode({ source, key, row }: AuctionEvent): InputRecord {
  return {
    source,
    record: {
      key: String(key),
      value: Buffer.from(JSON.stringify(row)),
      partition: murmur2PartitionForKey(Buffer.from(String(key)), partitionCount),
    },
  };
}

/** Each step is reversible on 32 bits, so different ids stay different. */
function scatter(id: number): number {
  const mixed = Math.imul(id, 0x9e3779b1);
  return Math.imul(mixed ^ (mixed >>> 15), 0x2c1b3c6d) >>> 0;
}

function withRandomIds(event: AuctionEvent): AuctionEvent {
  if (event.source === "side") return event;
  const row = { ...event.row };
  for (const name of ["id", "seller", "auction", "bidder"]) if (name in row) row[name] = scatter(Number(row[name]));
  return { ...event, key: scatter(event.key), row };
}

export class Inputs {
  readonly #hasRandomIds: boolean;
  readonly #events: number;
  #all: Input | undefined;
  #withoutBids: Input | undefined;

  constructor(events: number, hasRandomIds: boolean) {
    this.#hasRandomIds = hasRandomIds;
    this.#events = events;
  }

  /** Returns the records of the sources that the query reads. */
  of(select: string): Input {
    const sources = allSources.filter((source) => new RegExp(`(FROM |JOIN |[A-Z]\\()${source}\\b`).test(select));
    if (!sources.includes("bid")) {
      this.#withoutBids ??= generate(["person", "auction"], factorWithoutBids * this.#events, this.#hasRandomIds);
      return this.#withoutBids;
    }
    this.#all ??= generate(allSources, this.#events, this.#hasRandomIds);
    const { warmUp, measured, events } = this.#all;
    const isRead = ({ source }: InputRecord): boolean => sources.includes(source);
    return { sources, warmUp: warmUp.filter(isRead), measured: measured.filter(isRead), events };
  }
}

function generate(sources: readonly Source[], events: number, hasRandomIds: boolean): Input {
  const warmUpEvents = Math.ceil(events / 2);
  const warmUp: InputRecord[] = [];
  const measured: InputRecord[] = [];
  let count = 0;
  for (const event of auctionEvents(warmUpEvents + events, 1)) {
    if (event.source !== "side") count++;
    if (sources.includes(event.source))
      (count <= warmUpEvents ? warmUp : measured).push(encode(hasRandomIds ? withRandomIds(event) : event));
  }
  return { sources, warmUp, measured, events };
}
