/**
 * The limit of one kind of state that clients leave on a node for days: producer entries, transactional ids or groups.
 * Each kind may take a share of the heap, so that a client with a bug cannot end the node.
 *
 * Invariants: only new entries are refused; at the limit only the clients that have created many are refused, and the
 * others have a reserve above it. What was stored before never exceeds the limit: it may come from a release without
 * limits, from a larger heap, or from a coordinator that has failed.
 */
import type { ClientStateKind, ClientStateUsage } from "@samsa/client/connections";
import type { Clock, Logger, World } from "@samsa/env";
import type { NodeConfig } from "../configuration/node-config.ts";
import { type ClientIdentity, TopClients } from "./top-clients.ts";

const heapShares: Readonly<Record<ClientStateKind, number>> = {
  producers: 0.35,
  "transactional-ids": 0.15,
  groups: 0.3,
};
/** From this share of the limit on, the creators of new entries are counted. */
const watchedShare = 0.5;
/** From this share of the limit on, all clients are refused. */
const reserveShare = 1.1;
/** The limit leaves this room above the stored entries. Each start grants it anew, so it ends at a multiple of the share. */
const roomAboveStored = { share: 1.1, sharesMax: 2 };
/** How long a refusal is reported, and the time between two lines in the log. */
const refusingMs = 60_000;

/** Infinity if the heap's size is unknown. */
export function clientStateLimitBytes(kind: ClientStateKind, { heapBytesMax }: NodeConfig): number {
  return Math.floor((heapBytesMax ?? Number.POSITIVE_INFINITY) * heapShares[kind]);
}

export interface ClientStateSize {
  readonly entries: number;
  /** An estimate. */
  readonly heapBytes: number;
  /** The size after the load from the log. Undefined for entries that can be evicted. */
  readonly loadedBytes?: number;
}

export function totalClientStateSize(parts: Iterable<{ readonly size: ClientStateSize }>): ClientStateSize {
  const total = { entries: 0, heapBytes: 0, loadedBytes: 0 };
  for (const { size } of parts) {
    total.entries += size.entries;
    total.heapBytes += size.heapBytes;
    total.loadedBytes += size.loadedBytes ?? 0;
  }
  return total;
}

export class ClientStateLimit {
  readonly #kind: ClientStateKind;
  readonly #clock: Clock;
  readonly #logger: Logger;
  readonly #shareBytes: number;
  readonly #size: () => ClientStateSize;
  readonly #creators = new TopClients();
  #refused = 0;
  #refusedMs = Number.NEGATIVE_INFINITY;
  #loggedMs = Number.NEGATIVE_INFINITY;

  constructor(
    kind: ClientStateKind,
    { world, config }: { readonly world: World; readonly config: NodeConfig },
    size: () => ClientStateSize,
  ) {
    this.#kind = kind;
    this.#clock = world.clock;
    this.#logger = world.logger.child("ClientState");
    this.#shareBytes = clientStateLimitBytes(kind, config);
    this.#size = size;
  }

  get #limitBytes(): number {
    const { loadedBytes = 0 } = this.#size();
    const withRoom = Math.min(loadedBytes * roomAboveStored.share, this.#shareBytes * roomAboveStored.sharesMax);
    return Math.max(this.#shareBytes, loadedBytes, Math.floor(withRoom));
  }

  /** While this is false, `admit` need not be called. */
  get isWatched(): boolean {
    return this.#size().heapBytes >= this.#limitBytes * watchedShare;
  }

  /** Returns whether the client may create an entry. */
  admit(client: ClientIdentity): boolean {
    const share = this.#size().heapBytes / this.#limitBytes;
    if (share >= reserveShare || (share >= 1 && this.#creators.isHeavy(client))) {
      this.#refuse(client);
      return false;
    }
    if (share >= watchedShare) this.#creators.add(client);
    return true;
  }

  get usage(): ClientStateUsage {
    const { entries, heapBytes } = this.#size();
    return {
      kind: this.#kind,
      entries,
      heapBytes,
      limitBytes: Number.isFinite(this.#limitBytes) ? this.#limitBytes : null,
      refused: this.#refused,
      isRefusing: this.#clock.monotonicMs() - this.#refusedMs < refusingMs,
      topClient: this.#creators.first,
    };
  }

  #refuse({ clientId, clientHost }: ClientIdentity): void {
    this.#refused++;
    this.#refusedMs = this.#clock.monotonicMs();
    if (this.#refusedMs - this.#loggedMs < refusingMs) return;
    this.#loggedMs = this.#refusedMs;
    this.#logger.warn(`New ${this.#kind} are refused, because they have reached their share of the heap`, {
      clientId,
      clientHost,
      limitBytes: this.#limitBytes,
    });
  }
}
