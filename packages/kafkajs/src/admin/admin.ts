/** The admin client of kafkajs. It sends Kafka's requests itself, because its results are their responses. */
import type { Admin } from "../api/admin.ts";
import type { AdminEvents } from "../api/events.ts";
import type { Emitter } from "../common/events.ts";
import type { Session } from "../connection/session.ts";
import { aclAdministration } from "./acls.ts";
import { configAdministration } from "./configs.ts";
import { groupAdministration } from "./groups.ts";
import { offsetAdministration } from "./offsets.ts";
import { topicAdministration } from "./topics.ts";

export function createAdmin(session: Session, events: Emitter): Admin {
  const logger = session.settings.logger.namespace("Admin");
  return {
    ...topicAdministration(session),
    ...offsetAdministration(session),
    ...groupAdministration(session),
    ...configAdministration(session),
    ...aclAdministration(session),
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
