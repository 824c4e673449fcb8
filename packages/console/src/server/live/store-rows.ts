/** Looks up a key in a store of a streams application. A long changelog takes a while, so it reports its progress. */
import { Deadline } from "@samsa/client/internals";
import { lookUpStore, type StoreRow } from "@samsa/streams/admin";
import { Type } from "typebox";
import { defineLiveFeed } from "../operation.ts";

type StoreLookupState =
  | { readonly read: number; readonly total: number }
  | { readonly topic: string; readonly rows: readonly Omit<StoreRow, "valueBytes">[]; readonly isComplete: boolean };

const rowsMax = 100;
/** The record's own page has all of it. */
const textLengthMax = 2048;
const timeoutMs = 10_000;

const shortened = (text: string): string => (text.length > textLengthMax ? `${text.slice(0, textLengthMax)}…` : text);

export const storeRows = defineLiveFeed({
  input: Type.Object({ group: Type.String(), store: Type.String(), key: Type.Optional(Type.String()) }),
  async run({ kafka, clock, schemas }, { group, store, key }, push: (state: StoreLookupState) => void, signal) {
    const deadline = (): Deadline => new Deadline(clock, timeoutMs, signal);
    const onProgress = (read: number, total: number): void => push({ read, total });
    const found = await lookUpStore(
      kafka,
      { applicationId: group, store, key, rowsMax, signal, onProgress },
      deadline(),
    );
    await deadline().wait(
      Promise.allSettled(found.rows.map(({ valueBytes }) => valueBytes && schemas?.prepare(valueBytes, undefined))),
    );
    const rows = found.rows.map(({ valueBytes, ...row }) => {
      const value = (valueBytes && schemas?.read(valueBytes, undefined)?.text) ?? row.value;
      return { ...row, key: shortened(row.key), value: value && shortened(value) };
    });
    push({ ...found, rows });
  },
});
