/** The application of chapter 12: it derives two tables from a stream of moves, and keeps them in memory only. */
import { text } from "@samsa/client";
import { type Application, Builder, json, run, type View } from "@samsa/streams";
import type { SimulationEnvironment } from "../stage.ts";

export const streamExampleTopic = "moves";
const applicationId = "house";
const host = "application";
/** Each table has a task of its own. */
const tables = 2;
/** Kafka Streams uses the same names for changelog topics. */
export const changelogTopicOf = (table: "where" | "people"): string => `${applicationId}-${table}-changelog`;

export class StreamToTableScenario {
  /** The room of each person. */
  readonly where = new Map<string, string>();
  /** The number of people in each room. */
  readonly people = new Map<string, number>();

  private constructor() {}

  /** Resolves when the tables are complete. */
  static async open(stage: SimulationEnvironment): Promise<StreamToTableScenario> {
    const builder = new Builder({ key: text, value: text });
    const { where, people } = withoutStackTraces(() => addTables(builder));
    const application = await run(builder, {
      applicationId,
      brokers: stage.cluster.bootstrapServers,
      // The chapter shows the changelogs, in which the markers of transactions would leave gaps.
      guarantee: "at-least-once",
      world: stage.simulation.world(host),
    });
    // After a crash, the new instance gets no tasks until the session of the old one has expired.
    await stage.until(() => application.tasks.length === tables);
    const house = new StreamToTableScenario();
    await Promise.all([follow(application, where.view, house.where), follow(application, people.view, house.people)]);
    return house;
  }

  static kill(stage: SimulationEnvironment): void {
    stage.simulation.kill(host);
  }

  static revive(stage: SimulationEnvironment): void {
    stage.simulation.restart(host);
  }

  /** Whether the tables match the room of each person. */
  isLike(expected: ReadonlyMap<string, string>): boolean {
    const rooms = [...expected.values()];
    return (
      this.where.size === expected.size &&
      [...expected].every(([person, room]) => this.where.get(person) === room) &&
      [...this.people].every(([room, count]) => rooms.filter((each) => each === room).length === count) &&
      rooms.every((room) => this.people.has(room))
    );
  }
}

function addTables(builder: Builder) {
  const where = builder.table<string, string>(streamExampleTopic, { store: "where", kind: "memory" });
  const people = where
    .groupBy((room, person) => [room, person], { key: text, value: text })
    .count({ store: "people", kind: "memory", value: json<number>() });
  return { where, people };
}

/** The broker gets each step's source location. That differs in a bundle, but a seed must give the same run there. */
function withoutStackTraces<Result>(work: () => Result): Result {
  const limit = Error.stackTraceLimit;
  Error.stackTraceLimit = 0;
  try {
    return work();
  } finally {
    Error.stackTraceLimit = limit;
  }
}

/** Copies the current rows, and then applies every change. */
async function follow<Value>(
  application: Application,
  view: View<string, Value>,
  rows: Map<string, Value>,
): Promise<void> {
  const table = application.read(view);
  const changes = table.changes();
  for await (const [key, value] of table.range()) rows.set(key, value);
  void (async () => {
    for await (const { key, value } of changes) {
      if (value === null) rows.delete(key);
      else rows.set(key, value);
    }
  })();
}
