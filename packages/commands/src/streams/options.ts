/** The options of all actions of `samsa streams`. */
import type { ClusterOptions } from "../cluster-command/connection.ts";
import type { OutputOptions } from "../terminal/output.ts";

export interface StreamsOptions extends ClusterOptions, OutputOptions {
  readonly timeout: number;
}
