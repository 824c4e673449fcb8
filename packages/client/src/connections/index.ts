/** Only the connections to brokers, which brokers use among themselves. */

export { KafkaError } from "../kafka-error.ts";
export type { ApiDefinition, PooledResponse, RequestBuilder } from "./api.ts";
export type { BrokerAddress } from "./broker-address.ts";
export type { BrokerConnection } from "./broker-connection.ts";
export type { ConnectionSettings } from "./connection-settings.ts";
export { ConnectionPool, type ConnectionPurpose } from "./connections.ts";
export { apiVersionsCodec } from "./sasl/api-versions-codec.ts";
export { createSaslAuthenticator, type PasswordLogin, type SaslOptions } from "./sasl/authenticator.ts";
export {
  type NodeCredential,
  pendingLoginUsername,
  signForwardedFor,
  verifyForwardedFor,
} from "./sasl/forwarded-for.ts";
export { type ForwardedSaslRequest, saslAuthenticateCodec } from "./sasl/sasl-authenticate-codec.ts";
export {
  type BrokerHealth,
  type DiskHealth,
  describeServersRequest,
  describeServersResponse,
  type ServerDescription,
  type ServerState,
  type ServersOfBroker,
} from "./servers-message.ts";
