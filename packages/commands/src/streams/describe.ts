/** `samsa streams` and `samsa streams describe`. */
import type { Kafka } from "@samsa/client";
import { Deadline } from "@samsa/client/internals";
import {
  type ApplicationStatus,
  fetchApplicationStatus,
  fetchApplications,
  type InputProgress,
} from "@samsa/streams/admin";
import { printResult } from "../terminal/output.ts";
import { formatTable } from "../terminal/table.ts";
import type { Terminal } from "../terminal/terminal.ts";
import { formatTimestamp } from "../terminal/time.ts";
import type { StreamsOptions } from "./options.ts";

export async function listApplications(terminal: Terminal, kafka: Kafka, options: StreamsOptions): Promise<void> {
  const found = await fetchApplications(kafka, new Deadline(kafka.cluster.world.clock, options.timeout));
  const rows = found.map(({ applicationId, state, instances, inputs }) => ({
    applicationId,
    state,
    instances,
    inputs,
  }));
  const table = formatTable(rows, {
    APPLICATION: ({ applicationId }) => applicationId,
    STATE: ({ state }) => state,
    INSTANCES: ({ instances }) => instances,
    INPUTS: ({ inputs }) => inputs.join(","),
  });
  printResult(terminal, options, rows, () => table || "No streams applications.\n");
}

export async function describeApplication(
  terminal: Terminal,
  kafka: Kafka,
  id: string,
  options: StreamsOptions,
): Promise<void> {
  const status = await fetchApplicationStatus(kafka, id, new Deadline(kafka.cluster.world.clock, options.timeout));
  printResult(terminal, options, status, () => formatStatus(status));
  for (const note of [...status.warnings, ...status.notes]) terminal.writeMessage(note);
}

const progressColumns = {
  LAG: ({ lag }: InputProgress) => lag ?? "-",
  WATERMARK: ({ watermark }: InputProgress) =>
    watermark === null ? "-" : watermark.timeMs < 0 ? "unknown" : formatTimestamp(watermark.timeMs),
  "LATE-RECORDS": ({ lateRecords }: InputProgress) => lateRecords,
};

function formatStatus(status: ApplicationStatus): string {
  const { inputs, steps, stores, outputs } = status;
  const tables = [
    formatTable([status], {
      APPLICATION: ({ applicationId }) => applicationId,
      STATE: ({ state }) => state,
      INSTANCES: ({ instances }) => instances,
      ...progressColumns,
    }),
    formatTable(inputs, { INPUT: ({ topic }) => topic, KIND: ({ kind }) => kind, ...progressColumns }),
    formatTable(steps, {
      STEP: (step) => steps.indexOf(step) + 1,
      CALL: ({ method, name }) => (name === undefined ? method : `${method} ${name}`),
      LOCATION: ({ location }) => location ?? "-",
      FROM: ({ reads, parents }) => [...reads, ...parents.map((index) => index + 1)].join(","),
      WRITES: (step) => [...step.stores, ...step.writes].join(","),
    }),
    formatTable(stores, { STORE: ({ name }) => name, TOPIC: ({ topic }) => topic ?? "-" }),
    formatTable(outputs, { OUTPUT: ({ topic }) => topic, CONTENT: ({ role }) => role }),
  ];
  return tables.filter((table) => table !== "").join("\n");
}
