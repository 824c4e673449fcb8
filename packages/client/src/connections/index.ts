/** Only the connections to brokers, which brokers use among themselves. */

export { KafkaError } from "../kafka-error.ts";
export type { ApiDefinition, PooledResponse, RequestBuilder } from "./api.ts";
export { type BrokerAddress, formatBrokerAddress } from "./broker-address.ts";
export type { BrokerConnection } from "./broker-connection.ts";
export type { ConnectionSettings } from "./connection-settings.ts";
export { ConnectionPool, type ConnectionPurpose } from "./connections.ts";
export { selectProducersRequest } from "./producers-message.ts";
export { apiVersionsCodec } from "./sasl/api-versions-codec.ts";
export { createSaslAuthenticator, type PasswordLogin, type SaslOptions } from "./sasl/authenticator.ts";
export { readTaggedField } from "./sasl/forwarded-field.ts";
export {
  type NodeCredential,
  signForwardedFor,
  usernameBeforeLogin,
  verifyForwardedFor,
} from "./sasl/forwarded-for.ts";
export { type ForwardedSaslRequest, saslAuthenticateCodec } from "./sasl/sasl-authenticate-codec.ts";
export {
  type BrokerHealth,
  type BrokerServersReport,
  type ClientStateKind,
  type ClientStateUsage,
  type CorruptLog,
  type DescribeServersRequest,
  type DescribeServersResponse,
  type DiskHealth,
  describeServersApi,
  describeServersRequest,
  describeServersResponse,
  type EndedTransaction,
  type FailedLink,
  type IneffectiveSetting,
  type MissingInternalTopic,
  type PeerServerRequest,
  type PrincipalStanding,
  type ProcessorUsage,
  type ServerDescription,
  type ServerState,
  type TruncatedRange,
  type TruncatedRecordsReport,
} from "./servers-message.ts";
