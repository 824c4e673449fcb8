/** A service for tests with all functions, whose queries read from the beginning. */
import { createSimulation } from "@samsa/env/simulated";
import { createFunctionRegistry } from "../language/expressions/calls/registry.ts";
import type { SqlFunction } from "../language/functions/sql-function.ts";
import { syntaxOf } from "../language/settings/statement-version.ts";
import { parseStatements } from "../language/statements/read-statements.ts";
import { TestService } from "./test-service.ts";

export function openTestService(functions: readonly SqlFunction[] = []): TestService {
  const service = new TestService(createFunctionRegistry(createSimulation({ seed: 1 }).world("sql"), functions));
  service.set("auto.offset.reset", "earliest");
  return service;
}

/** Also for statements that need inference or the registry. */
export async function executeStatements(service: TestService, text: string): Promise<void> {
  for (const statement of parseStatements(text, syntaxOf(service))) await service.execute(statement);
}

export function runStatements(service: TestService, text: string): void {
  for (const statement of parseStatements(text, syntaxOf(service))) service.run(statement);
}
