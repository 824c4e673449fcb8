/** Checks that a store's conditional writes are atomic. Without that, two nodes could both acknowledge records. */
import type { World } from "@samsa/env";
import type { JournalStore } from "./journal-store.ts";
import { DisklessError, probeFolder } from "./stored-format.ts";

const racingWrites = 8;
/** A race has no winner if the winner's response is lost and its retry finds the object. */
const racesMax = 3;
/** An older probe belongs to a start that was killed. */
const probeAgeMsMax = 3_600_000;

/** Waits for the store. Rejects with `DisklessError`. */
export async function checkConditionalWrites({ clock, random }: World, store: JournalStore): Promise<void> {
  let winners = 0;
  for (let races = 0; races < racesMax && winners === 0; races++) {
    const keys: string[] = [];
    winners = await store.untilAvailable(() => {
      const key = `${probeFolder}${clock.nowMs()}-${random.bytes(8).toString("hex")}`;
      keys.push(key);
      return race(store, key);
    });
    await store.untilAvailable(() => store.delete(keys));
  }
  if (winners === 1) return;
  throw new DisklessError(
    `${store.locationOf()} has no atomic conditional writes: ${winners} of ${racingWrites} concurrent writes with If-None-Match succeeded, instead of one. A diskless node needs them to fence its predecessor.`,
  );
}

async function race(store: JournalStore, key: string): Promise<number> {
  const writes = Array.from({ length: racingWrites }, (_, index) => store.putNew(key, Buffer.from([index])));
  const results = await Promise.allSettled(writes);
  const winners = results.filter((result) => result.status === "fulfilled" && result.value).length;
  if (results.every(({ status }) => status === "fulfilled")) return winners;
  if (winners === 0) await Promise.all(writes);
  // A store may allow one write a second for a key, so that the losers fail. A later write must lose, too.
  return winners + Number(await store.untilAvailable(() => store.putNew(key, Buffer.from([racingWrites]))));
}

/** Rejects with `ObjectStoreError`. */
export async function deleteOldProbeObjects({ clock }: World, store: JournalStore): Promise<void> {
  const names = [...(await store.list(probeFolder)).keys()];
  const old = names.filter((name) => Number.parseInt(name, 10) < clock.nowMs() - probeAgeMsMax);
  await store.delete(old.map((name) => probeFolder + name));
}
