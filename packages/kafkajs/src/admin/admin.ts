/** The admin client of kafkajs. It sends Kafka's requests itself, because its results are their responses. */
import type { Admin } from "../api/admin.ts";
import type { AdminEvents } from "../api/events.ts";
import type { InstrumentationEmitter } from "../common/events.ts";
import type { ClientSession } from "../connection/session.ts";
import { createAclAdministration } from "./acls.ts";
import { createConfigAdministration } from "./configs.ts";
import { createGroupAdministration } from "./groups.ts";
import { createOffsetAdministration } from "./offsets.ts";
import { createTopicAdministration } from "./topics.ts";

export function createAdmin(session: ClientSession, events: InstrumentationEmitter): Admin {
  const logger = session.settings.logger.namespace("Admin");
  return {
    ...createTopicAdministration(session),
    ...createOffsetAdministration(session),
    ...createGroupAdministration(session),
    ...createConfigAdministration(session),
    ...createAclAdministration(session),
    async connect() {
      await session.connect();
      events.emit("CONNECT");
    },
    async disconnect() {
      await session.disconnect();
      events.emit("DISCONNECT");
    },
    events: events.names as AdminEvents,
    on: events.on,
    logger: () => logger,
  };
}
