/** Only the connections to brokers, which brokers use among themselves. */

export { KafkaError } from "../kafka-error.ts";
export type { Api, PooledResponse, RequestBuilder } from "./api.ts";
export type { BrokerAddress } from "./broker-address.ts";
export type { BrokerConnection } from "./broker-connection.ts";
export type { ConnectionSettings } from "./connection-settings.ts";
export { type ConnectionPurpose, Connections } from "./connections.ts";
export { apiVersionsCodec } from "./sasl/api-versions-codec.ts";
export { authenticator, type PasswordLogin, type SaslOptions } from "./sasl/authenticator.ts";
export { forwardedAddress, forwardedFor, type NodeCredential, pendingLoginUser } from "./sasl/forwarded-for.ts";
export { type ForwardedSaslRequest, saslAuthenticateCodec } from "./sasl/sasl-authenticate-codec.ts";
export {
  type BrokerHealth,
  type DiskHealth,
  type ServerDescription,
  type ServerState,
  type ServersOfBroker,
  serversRequest,
  serversResponse,
} from "./servers-message.ts";
