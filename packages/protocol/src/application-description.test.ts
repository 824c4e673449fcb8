/** The tagged field with an application's description. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { withDescriptionField } from "./application-description.ts";
import { decodeMessage, encodeMessage } from "./codec.ts";
import { streamsGroupTopologyValue as plain } from "./messages/streams-group-topology-value.ts";

test("a description survives encoding, and a reader without the field gets the rest of the message", () => {
  const codec = withDescriptionField(plain);
  const topology = { epoch: 3, subtopologies: [] };
  assert.deepEqual(encodeMessage(codec, 0, topology), encodeMessage(plain, 0, topology));
  for (const description of ["", "{}", "é".repeat(16_000)]) {
    const bytes = encodeMessage(codec, 0, { ...topology, description });
    assert.deepEqual(decodeMessage(codec, 0, bytes), { ...topology, description });
    assert.deepEqual(decodeMessage(plain, 0, bytes, { refuseTrailing: true }), topology);
  }
});
