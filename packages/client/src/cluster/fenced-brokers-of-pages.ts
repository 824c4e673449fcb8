/** The same name as in `fenced-brokers.ts`, for web pages. They rely on the timeouts, which keeps their download small. */
import type * as fenced from "./fenced-brokers.ts";

export const watchFencedBrokers: typeof fenced.watchFencedBrokers = undefined;
