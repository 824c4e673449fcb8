/** Decoding the messages of logical replication. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readPgoutputMessage } from "./pgoutput.ts";

const read = (text: string): unknown => readPgoutputMessage(Buffer.from(text, "latin1"));
const relationId = "\0\0\0\x07";
const nullRow = "\0\x01n";

test("pgoutput type, origin and logical messages are ignored, and unknown messages throw", () => {
  for (const type of "YOM") assert.deepEqual(read(type), { type: "other" });
  for (const type of "SEcAbPKrp") assert.throws(() => read(type), /unknown message/);
});

test("an unknown tuple type or replica identity in a pgoutput message throws", () => {
  assert.deepEqual(read(`D${relationId}K${nullRow}`), { type: "delete", relationId: 7, before: [null] });
  for (const type of "IUD") assert.throws(() => read(`${type}${relationId}X${nullRow}`), /unknown kind of row/);
  assert.throws(() => read(`R${relationId}public\0items\0x\0\0`), /unknown replica identity/);
});
