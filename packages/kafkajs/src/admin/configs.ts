/** Describes and replaces the configurations of topics and brokers. */
import type { RequestTarget } from "@samsa/client/internals";
import { alterConfigsRequest } from "@samsa/protocol/messages/alter-configs-request";
import { alterConfigsResponse } from "@samsa/protocol/messages/alter-configs-response";
import { describeConfigsRequest } from "@samsa/protocol/messages/describe-configs-request";
import { describeConfigsResponse } from "@samsa/protocol/messages/describe-configs-response";
import type { ConfigAdministration, ResourceConfigQuery } from "../api/admin.ts";
import { checkArgument, checkEnumArgument, checkListArgument, checkNameArgument } from "../common/arguments.ts";
import { ConfigResourceTypes, ConfigSource } from "../common/constants.ts";
import { throwFirstResponseError } from "../common/translated-errors.ts";
import type { ClientSession } from "../connection/session.ts";

const describeApi = { request: describeConfigsRequest, response: describeConfigsResponse };
const alterApi = { request: alterConfigsRequest, response: alterConfigsResponse };
const brokerTypes: readonly number[] = [ConfigResourceTypes.BROKER, ConfigResourceTypes.BROKER_LOGGER];

/** Validates the resources, and groups them by the broker that is responsible for them. */
function byTarget<Resource extends ResourceConfigQuery>(resources: readonly Resource[]): [RequestTarget, Resource[]][] {
  checkListArgument(resources, "resources", { mayBeEmpty: false });
  for (const { type, name } of resources) {
    checkEnumArgument(type, "the type of a resource", ConfigResourceTypes);
    checkNameArgument(name, "the name of a resource");
  }
  const byBroker = Map.groupBy(resources, ({ type, name }) => (brokerTypes.includes(type) ? Number(name) : undefined));
  return Array.from(byBroker, ([broker, own]) => [broker === undefined ? "controller" : { broker }, own]);
}

export function createConfigAdministration(session: ClientSession): ConfigAdministration {
  return {
    async describeConfigs({ resources, includeSynonyms }) {
      const targets = byTarget(resources);
      for (const { configNames } of resources) checkListArgument(configNames ?? [], "configNames");
      const describing = targets.map(([target, own]) => {
        const requested = own.map(({ type, name, configNames }) => ({
          resourceType: type,
          resourceName: name,
          configurationKeys: configNames?.length ? configNames : null,
        }));
        return session.request({
          target,
          api: describeApi,
          message: () => ({ resources: requested, includeSynonyms: Boolean(includeSynonyms) }),
        });
      });
      const results = (await Promise.all(describing)).flatMap((response) => response.results);
      throwFirstResponseError(results, "describing configurations");
      const described = results.map(({ configs, ...resource }) => ({
        ...resource,
        configEntries: configs.map(({ name, value, readOnly, configSource, isSensitive, synonyms }) => ({
          configName: name,
          configValue: value,
          readOnly,
          isDefault: configSource === ConfigSource.DEFAULT_CONFIG,
          configSource,
          isSensitive,
          configSynonyms: synonyms.map((each) => ({
            configName: each.name,
            configValue: each.value,
            configSource: each.source,
          })),
        })),
      }));
      // The declared type has a throttle time and no nulls, unlike the result of kafkajs.
      return { resources: described } as never;
    },

    async alterConfigs({ resources, validateOnly }) {
      const targets = byTarget(resources);
      for (const { configEntries } of resources) {
        checkListArgument(configEntries, "configEntries");
        const isValid = configEntries.every(({ name, value }) => typeof name === "string" && typeof value === "string");
        checkArgument(isValid, "each of configEntries must have a name and a value that are strings");
      }
      const altering = targets.map(([target, own]) => {
        const requested = own.map(({ type, name, configEntries }) => ({
          resourceType: type,
          resourceName: name,
          configs: configEntries,
        }));
        const message = () => ({ resources: requested, validateOnly: Boolean(validateOnly) });
        return session.request({ target, api: alterApi, message, statuses: ({ responses }) => responses });
      });
      const results = (await Promise.all(altering)).flatMap(({ responses }) => responses);
      throwFirstResponseError(results, "altering configurations");
      return { resources: results };
    },
  };
}
