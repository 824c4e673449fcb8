/**
 * Read-only statements and their results, without a broker: `testdata/*.txt` has statements, and indented below each
 * the result. `SAMSA_RECORD=1` rewrites the results.
 */
import assert from "node:assert/strict";
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { inspect } from "node:util";
import type { Kafka } from "@samsa/client";
import { createRealWorld, silentLogger } from "@samsa/env";
import { StatementError } from "../../../common/statement-error.ts";
import { FunctionRegistry } from "../../../language/expressions/calls/registry.ts";
import { builtInFunctions } from "../../../language/functions/built-in.ts";
import { scalar } from "../../../language/functions/sql-function.ts";
import { defaultFormats } from "../../../language/settings/settings.ts";
import { parseStatements } from "../../../language/statements/read-statements.ts";
import type { Statement } from "../../../language/statements/statement.ts";
import { TestService } from "../../../testing/test-service.ts";
import { executeIntrospection, isIntrospectionStatement } from "./introspect.ts";
import type { IntrospectionContext, QueryStatus } from "./introspection-context.ts";

const directory = join(import.meta.dirname, "testdata");
const world = createRealWorld({ logger: silentLogger });
const functions = new FunctionRegistry(builtInFunctions(world), [
  scalar("SHOUT", ["VARCHAR", "INT..."], "VARCHAR", (text: string) => `${text}!`, { description: "Says it louder." }),
]);

/** A failed query, so that the results have all fields. */
const failed: QueryStatus = {
  state: "ERROR",
  failure: { reason: "The topic in is gone.", timeMs: 2000 },
  tasks: [{ name: "0_1", lag: 7 }],
  problems: {
    count: 12,
    last: [{ doing: "reading a record of orders", reason: "it is no JSON", timeMs: 1000, times: 12 }],
  } as unknown as QueryStatus["problems"],
};

for (const name of readdirSync(directory)) {
  test(`SHOW, DESCRIBE and EXPLAIN give the output recorded in testdata/${name}`, async () => {
    const path = join(directory, name);
    const recorded = readFileSync(path, "utf8");
    const actual = await transcriptOf(recorded);
    if (process.env.SAMSA_RECORD === "1") writeFileSync(path, actual);
    else assert.equal(actual, recorded);
  });
}

/** Blank lines separate the statements. Comments on the whole file start with #. */
async function transcriptOf(text: string): Promise<string> {
  const service = new TestService(functions);
  const given = text.split("\n").filter((line) => !line.startsWith("  "));
  const blocks = given
    .join("\n")
    .trim()
    .split(/\n{2,}/);
  const actual: string[] = [];
  for (const block of blocks) {
    const results = block.startsWith("#")
      ? []
      : await Promise.all(parseStatements(block).map((each) => execute(each, block, service)));
    actual.push([block, ...results.flatMap((result) => result.split("\n").map((line) => `  ${line}`))].join("\n"));
  }
  return `${actual.join("\n\n")}\n`;
}

async function execute(statement: Statement, written: string, service: TestService): Promise<string> {
  if (!isIntrospectionStatement(statement)) return service.run(statement)?.message ?? "done";
  const { catalogue } = service;
  const properties = new Map([["auto.offset.reset", "earliest"]]);
  const context: IntrospectionContext = {
    kafka: {} as Kafka,
    world,
    written,
    functions,
    session: { properties, variables: new Map([["CITY", "Oslo"]]) },
    transientQueries: { push: new Map([["transient_1", "SELECT * FROM ORDERS EMIT CHANGES;"]]) },
    countLiveQueries: async () => 0,
    sendToConnect: undefined,
    state: {
      catalogue,
      queries: new Map([...catalogue.queries.keys()].slice(0, 1).map((id) => [id, failed])),
      applyOptions: (settings: ReadonlyMap<string, string>) => ({
        functions,
        number: 100,
        formats: defaultFormats(settings),
        properties: settings,
      }),
    } as unknown as IntrospectionContext["state"],
  };
  try {
    const result = inspect(await executeIntrospection(statement, context), {
      depth: Number.POSITIVE_INFINITY,
      breakLength: 110,
    });
    // The topology is covered by the tests of graphs.
    return result.replaceAll(/(topology: 'Topologies:).*?(,\n +executionPlan)/gs, "$1 …'$2");
  } catch (error) {
    if (error instanceof StatementError) return error.message;
    throw error;
  }
}
