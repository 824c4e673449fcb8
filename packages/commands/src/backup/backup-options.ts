/** The options that `samsa backup` and `samsa restore` share. */
import type { Clock } from "@samsa/env";
import type { OutagePolicy } from "@samsa/stores";
import type { Command } from "commander";
import { parseWholeNumber } from "../cluster-command/connection.ts";
import { readableDuration } from "../terminal/readable.ts";
import type { Terminal } from "../terminal/terminal.ts";

export interface StoreOptions {
  readonly storeTimeout: number;
}

export const storeTimeoutMsDefault = 600_000;
const messageIntervalMs = 10_000;

export function addStoreOptions(command: Command): void {
  const description = "how long a request is retried while the bucket is unavailable";
  command.option("--store-timeout <ms>", description, parseWholeNumber, storeTimeoutMsDefault);
}

export function outagePolicyOf(terminal: Terminal, clock: Clock, { storeTimeout }: StoreOptions): OutagePolicy {
  let shownMs = Number.NEGATIVE_INFINITY;
  return {
    timeoutMs: storeTimeout,
    onRetry(problem, leftMs) {
      if (clock.monotonicMs() - shownMs < messageIntervalMs) return;
      shownMs = clock.monotonicMs();
      terminal.writeMessage(`The store is unavailable; retrying for up to ${readableDuration(leftMs)}: ${problem}`);
    },
  };
}

/** Collects the values of an option that has comma-separated names, and may be repeated. */
export function collectNames(text: string, names: readonly string[] = []): string[] {
  return [...names, ...text.split(",").map((name) => name.trim())];
}
