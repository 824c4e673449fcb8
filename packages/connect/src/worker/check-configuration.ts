/** Checks a connector's name and configuration before they are stored, also at the other system. */
import { KafkaError } from "@samsa/client";
import { splitCommaList } from "@samsa/env";
import type { ConnectorConfiguration } from "../configuration/connector-configuration.ts";
import { type EntryError, formatSettingError } from "../configuration/describe-settings.ts";
import { checkDeadLetterTopicLoop, checkNegatedTransforms } from "../configuration/new-connectors.ts";
import { ConnectError, messageWithCauses } from "../connect-error.ts";
import type { SettingError, SinkConnector } from "../connector/index.ts";
import type { ComparableSink } from "../connector/rows/comparable.ts";
import { createConnectorContext, raceWithAbort } from "../tasks/task-context.ts";
import type { WorkerContext } from "./connector-setup.ts";

/** How long a connector may check its settings at the other system. */
export const validationTimeoutMs = 10_000;

/** Returns all errors, also those that only the other system can detect. */
export async function validateConfiguration(
  setup: WorkerContext,
  name: string,
  configuration: ConnectorConfiguration,
  { checksTargets = false } = {},
): Promise<readonly SettingError[]> {
  const { connector, framework, hide } = configuration;
  if (configuration.errors.length > 0) return configuration.errors;
  const stored = setup.storage.configurations.get(name)?.config;
  for (const { setting, message } of checkNegatedTransforms(configuration, stored))
    setup.logger.warn(hide(`The connector ${name} ignores ${setting}. ${message}`));
  const loops = connector.type === "sink" && stored === undefined ? checkDeadLetterTopicLoop(framework) : [];
  const errors = loops.map((each) => ({ ...each, message: hide(each.message) }));
  if (checksTargets && configuration.own["iceberg.tables"] === true && (await lacksTablesLocation(setup))) {
    const message = "No broker writes tables. Start a node with samsa start --tables LOCATION.";
    errors.push({ setting: "iceberg.tables", message });
  }
  if (connector.type === "source") errors.push(...(await checkTransactions(setup)));
  const check = connector.check?.bind(connector) ?? (checksTargets ? targetCheckOf(connector) : undefined);
  if (errors.length > 0 || check === undefined) return errors;
  const late = new AbortController();
  const timer = setup.kafka.cluster.world.clock.setTimer(validationTimeoutMs, () => late.abort());
  const own = { ...setup, configuration, connectorName: name, signal: late.signal };
  try {
    const timeoutError = `The connector has not checked its settings within ${validationTimeoutMs / 1000} s. The system that it connects to may not respond.`;
    const found = await raceWithAbort(late.signal, check(createConnectorContext(own)), timeoutError);
    const isStored = ({ setting, entry }: SettingError & Partial<EntryError>): boolean =>
      entry !== undefined && splitCommaList(stored?.[setting] ?? "").includes(entry);
    return found.filter((each) => !isStored(each)).map(({ setting, message }) => ({ setting, message: hide(message) }));
  } catch (error) {
    return [{ setting: settingOfFailure(error, configuration.own), message: hide(messageWithCauses(error)) }];
  } finally {
    timer.cancel();
  }
}

/** The codes with which PostgreSQL and MySQL refuse a login. */
const settingsByRefusal: ReadonlyMap<unknown, string> = new Map([
  ["28P01", "database.password"],
  ["28000", "database.user"],
  ["3D000", "database.dbname"],
  ["ER_ACCESS_DENIED_ERROR", "database.password"],
]);

/** A check that throws could not use the other system, so the error belongs to the settings of the connection. */
function settingOfFailure(error: unknown, own: ConnectorConfiguration["own"]): string {
  if (own.url != null) return "url";
  if (own["database.hostname"] == null) return "connector.class";
  const code = Error.isError(error) && "code" in error ? error.code : undefined;
  return settingsByRefusal.get(code) ?? "database.hostname";
}

/** Sources write their records and offsets in transactions. */
async function checkTransactions({ kafka }: WorkerContext): Promise<SettingError[]> {
  try {
    await kafka.admin().cluster.requireCapability("transactions", "A source", { timeoutMs: validationTimeoutMs });
    return [];
  } catch (error) {
    if (!KafkaError.is(error)) throw error;
    return error.code === "UNSUPPORTED_VERSION" ? [{ setting: "connector.class", message: `${error.message}.` }] : [];
  }
}

/** A broker that does not show its settings may have one. */
async function lacksTablesLocation({ kafka }: WorkerContext): Promise<boolean> {
  const { cluster, configs } = kafka.admin();
  const { brokers } = await cluster.describe();
  const resources = brokers.map(({ id }) => ({ type: "broker", name: String(id) }) as const);
  const described = await configs.describe(resources, { keys: ["samsa.tables.location"] });
  return described.every((broker) => broker.configs?.length === 0);
}

/** A row sink can be created while its target is down, so this check is only made on request. */
function targetCheckOf(connector: object): SinkConnector["check"] {
  if (!("openTarget" in connector)) return undefined;
  return async (context) => {
    try {
      await using target = await (connector as ComparableSink).openTarget(context);
      await target.check?.();
      return [];
    } catch (error) {
      return [{ setting: "url", message: messageWithCauses(error) }];
    }
  };
}

const nameLengthMax = 249;

/** Throws ConnectError. */
export function checkConnectorName(name: string): void {
  const isValid = name.trim() !== "" && name.length <= nameLengthMax && !/[\p{Cc}/\\]/u.test(name);
  if (!isValid)
    throw new ConnectError(
      400,
      `A connector's name must have 1 to ${nameLengthMax} characters, without slashes and control characters.`,
    );
}

/** The message for users. */
export function formatConfigurationErrors(errors: readonly SettingError[]): string {
  return `Connector configuration is invalid and contains the following ${errors.length} error(s):\n${errors.map(formatSettingError).join("\n")}\nYou can also find the above list of errors at the endpoint \`/connector-plugins/{connectorType}/config/validate\``;
}
