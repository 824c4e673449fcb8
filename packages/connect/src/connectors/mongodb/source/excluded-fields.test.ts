/** Fields of `field.exclude.list` in documents and in the descriptions of updates. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { BSON } from "mongodb";
import { asBsonDocument } from "../documents/bson-to-json.ts";
import { excludedPathsOf, validateExcludedFields, withoutFields } from "./excluded-fields.ts";

const paths = excludedPathsOf(["app.users.hash", "*.*.cards.number", "app.orders.name"], { db: "App", coll: "users" });
const without = (document: object): object =>
  BSON.deserialize(withoutFields(asBsonDocument(Buffer.from(BSON.serialize(document))), paths).bytes);

test("excluded fields are removed from documents, also within arrays, and others remain", () => {
  assert.deepEqual(without({ name: "a", hash: "x", cards: [{ number: 1, kind: "v" }, 7], other: { hash: 1 } }), {
    name: "a",
    cards: [{ kind: "v" }, 7],
    other: { hash: 1 },
  });
});

test("excluded fields are removed from the dotted paths of an update", () => {
  assert.deepEqual(
    without({ "hash.salt": 1, "cards.0.number": 1, "cards.1": { number: 2, kind: "v" }, "cards.2.kind": "m" }),
    { "cards.1": { kind: "v" }, "cards.2.kind": "m" },
  );
});

test("field.exclude.list refuses entries that would exclude nothing, and the key", () => {
  for (const entry of ["hash", "users.hash", "app.users.*", "app.users._id"])
    assert(validateExcludedFields([entry]), entry);
});
