/** Values of random schemas, as sinks get them. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { inspect } from "node:util";
import { createRealWorld, silentLogger } from "@samsa/env";
import { createSimulation } from "@samsa/env/simulated";
import { FakeRegistry } from "@samsa/registry/testing";
import {
  findDifference,
  randomAvroSchema,
  randomJsonSchema,
  randomProtobufSchema,
} from "../../testing/random-schemas.ts";
import { RegistryConverter } from "./registry-converter.ts";

const registry = new FakeRegistry();
const world = createRealWorld({ logger: silentLogger });
let url = "";
before(async () => {
  url = `http://127.0.0.1:${await registry.listen(world)}`;
});
after(() => registry.close());

const valuesPerSchema = 10;

for (const [format, randomSchema, schemaCount] of [
  ["Avro", randomAvroSchema, 70],
  ["Protobuf", randomProtobufSchema, 20],
  ["JSON Schema", randomJsonSchema, 70],
] as const)
  test(`the ${format} converter reads values of random schemas as they were written, or reports the loss`, async () => {
    const converter = new RegistryConverter(
      {
        registry: { url },
        format: { type: "AVRO", decimals: "bytes", isOpen: false },
        ...{ replacesNull: false, registers: false, normalizes: false, strategy: "TopicNameStrategy" },
      },
      { isKey: false, world },
    );
    const { random } = createSimulation({ seed: 1 }).world("schemas");
    for (let count = 0; count < schemaCount; count++) {
      const { schemaType, text, sample } = randomSchema(random);
      const prefix = Buffer.alloc(5);
      prefix.writeInt32BE(registry.add("random-value", text, { schemaType }), 1);
      for (const { bytes, expected } of Array.from({ length: valuesPerSchema }, sample)) {
        const { value, loss } = await converter.fromBytes("random", Buffer.concat([prefix, bytes]));
        const path = findDifference(value, expected, loss !== undefined);
        if (path !== undefined) assert.fail(`${path} differs in ${inspect(value, { depth: null })} of ${text}`);
      }
    }
  });
