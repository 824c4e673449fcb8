/** The ten steps of a join by foreign key, and the two topics between its sides. */

import type { ValueType } from "@samsa/client";
import { stateTypeOf } from "@samsa/client/internals";
import { decodeSubscriptionResponse, encodeSubscriptionResponse } from "../../formats/index.ts";
import type { StepNamePrefix } from "../../graph/names.ts";
import type { TopologyBuilder } from "../../graph/topology-builder.ts";
import {
  type ForeignKeyResponse,
  foreignTableJoinOperator,
  NewLeftRows,
  responseJoinOperator,
  subscriptionJoinOperator,
  subscriptionReceiveOperator,
  subscriptionSendOperator,
} from "../../operators/joins/foreign-key-join.ts";
import { serializeWithoutWrappingError } from "../../records/record-bytes.ts";
import {
  defineSubscriptionStore,
  type LeftRowSubscription,
  subscriptionValueType,
} from "../../stores/joins/subscription-store.ts";
import { type Materialized, withDefaultTypes } from "../options.ts";
import type { TableStep } from "../table.ts";
import { addTableSource } from "../table-source.ts";
import { partitionWithoutWindow } from "../windowed-types.ts";

/** The options of a join of two tables by a foreign key. */
export interface ForeignKeyJoinOptions<Key, Value, ForeignKey, Result> extends Materialized<Key, Result> {
  /** Returns the key of the matching row in the other table; null or undefined if there is none. */
  readonly on: (value: Value, key: Key) => ForeignKey | null | undefined;
}

export function addForeignKeyJoin<Key, Value, ForeignKey, Other, Result>(
  topology: TopologyBuilder,
  kind: "inner" | "left",
  [left, right]: readonly [TableStep<Key, Value>, TableStep<ForeignKey, Other>],
  joiner: (value: Value | null, other: Other | null) => Result,
  options: ForeignKeyJoinOptions<Key, Value, ForeignKey, Result>,
): TableStep<Key, Result> {
  const { on, name: given, store: givenStore, key, value } = options;
  const { names } = topology;
  const named = (prefix: StepNamePrefix, ending: string): string =>
    names.step(prefix, given === undefined ? undefined : given + ending);
  const isLeft = kind === "left";
  const own = withDefaultTypes(left, "the left table of a foreign-key join", topology);
  const foreign = withDefaultTypes(right, "the right table of a foreign-key join", topology);
  const valueBytes = (row: Value): Buffer => serializeWithoutWrappingError(own.value, row);
  const isSameKey = (one: ForeignKey, other: ForeignKey): boolean =>
    serializeWithoutWrappingError(foreign.key, one).equals(serializeWithoutWrappingError(foreign.key, other));
  const newRows = new NewLeftRows((rowKey: Key) => serializeWithoutWrappingError(own.key, rowKey));
  right.enableSendingOldValues(true);
  left.enableSendingOldValues(true);

  const subscriptions = `${named("KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-", "-subscription-registration")}-topic`;
  const subscriber = named("KTABLE-FK-JOIN-SUBSCRIPTION-REGISTRATION-", "-subscription-registration-processor");
  const subscriptionSink = named("KTABLE-SINK-", "-subscription-registration-sink");
  const subscriptionSource = named("KTABLE-SOURCE-", "-subscription-registration-source");
  const subscriptionTypes = { key: foreign.key, value: subscriptionValueType(own.key) };
  topology.repartitionTopics.add(subscriptions);
  topology.addProcessor(
    subscriber,
    [left.name],
    subscriptionSendOperator({ on, isSameKey, valueBytes, isLeft, newRows }),
  );
  const partitionOf = partitionWithoutWindow<ForeignKey, LeftRowSubscription<Key>>(foreign.key);
  topology.addSink(subscriptionSink, subscriber, subscriptions, subscriptionTypes, partitionOf);
  topology.addSource(subscriptionSource, [subscriptions], subscriptionTypes);

  const subscriptionRows = named("KTABLE-FK-JOIN-SUBSCRIPTION-STATE-STORE-", "-subscription-store");
  const keeper = named("KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-", "-subscription-receive");
  const responder = named("KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-", "-subscription-join-foreign");
  const notifier = named("KTABLE-FK-JOIN-SUBSCRIPTION-PROCESSOR-", "-foreign-join-subscription");
  const rightRows = right.rows();
  topology.addStore(subscriptionRows, defineSubscriptionStore(foreign.key, own.key));
  topology.addProcessor(keeper, [subscriptionSource], subscriptionReceiveOperator(subscriptionRows), subscriptionRows);
  topology.meet(responder, right.name, subscriptionSource);
  topology.addProcessor(responder, [keeper], subscriptionJoinOperator(rightRows), ...rightRows.stores);
  topology.addProcessor(notifier, [right.name], foreignTableJoinOperator(subscriptionRows), subscriptionRows);

  const responseTopic = `${named("KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-", "-subscription-response")}-topic`;
  const responseSink = named("KTABLE-SINK-", "-subscription-response-sink");
  const responseSource = named("KTABLE-SOURCE-", "-subscription-response-source");
  const resolver = named("KTABLE-FK-JOIN-SUBSCRIPTION-RESPONSE-RESOLVER-PROCESSOR-", "-subscription-response-resolver");
  const responseTypes = { key: own.key, value: responseType(foreign.value) };
  topology.repartitionTopics.add(responseTopic);
  topology.addSink(
    responseSink,
    [responder, notifier],
    responseTopic,
    responseTypes,
    ({ value: response }) => response.primaryPartition,
  );
  topology.addSource(responseSource, [responseTopic], responseTypes);
  const leftRows = left.rows();
  topology.meet(resolver, left.name, responseSource);
  const resolving = { on, subscriptionSink, rows: leftRows, joiner, valueBytes, isLeft, newRows };
  topology.addProcessor(resolver, [responseSource], responseJoinOperator(resolving), ...leftRows.stores);

  const name = named("KTABLE-FK-JOIN-OUTPUT-", "-result");
  const store = givenStore ?? names.store("KTABLE-FK-JOIN-OUTPUT-");
  const isStoreNamed = givenStore !== undefined;
  return addTableSource(topology, {
    name,
    parent: resolver,
    store,
    isStoreNamed,
    settings: options,
    key: key ?? own.key,
    value,
  });
}

function responseType<Other>(type: ValueType<Other>): ValueType<ForeignKeyResponse<Other>> {
  const stateType = stateTypeOf(type);
  return {
    encode: ({ hash, foreignValue }) =>
      encodeSubscriptionResponse({
        hash,
        foreignValue: foreignValue === null ? null : serializeWithoutWrappingError(stateType, foreignValue),
      }),
    decode(bytes) {
      const { hash, foreignValue } = decodeSubscriptionResponse(bytes);
      return { hash, foreignValue: foreignValue === null ? null : type.decode(foreignValue), primaryPartition: null };
    },
  };
}
