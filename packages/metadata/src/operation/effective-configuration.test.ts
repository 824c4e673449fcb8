/** The effective configuration of a broker when the log contains invalid values, such as those of an older Kafka. */
import assert from "node:assert";
import { test } from "node:test";
import type { ConfigurationsImage } from "../image/configurations-image.ts";
import { effectiveNodeConfig } from "./effective-configuration.ts";

test("the controller ignores an out-of-range dynamic config, and applies the other dynamic configs", () => {
  const layers: Record<string, ReadonlyMap<string, string>> = {
    "": new Map([
      ["log.segment.bytes", "65536"],
      ["log.retention.ms", "5000"],
    ]),
    "1": new Map([["log.cleaner.threads", "none"]]),
  };
  const configurations = { properties: (_type: number, name: string) => layers[name] ?? new Map() };
  const node = { nodeId: 1, staticProperties: new Map([["log.cleaner.threads", "3"]]) };
  const broker = effectiveNodeConfig(configurations as unknown as ConfigurationsImage, node);
  assert.deepStrictEqual(
    [broker.number("log.segment.bytes"), broker.number("log.retention.ms"), broker.number("log.cleaner.threads")],
    [1_073_741_824, 5000, 3],
  );
});
