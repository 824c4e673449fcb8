/** The options of `new Kafka`. */
import type { Socket } from "node:net";
import type { ConnectionOptions } from "node:tls";
import type { Logger, logCreator, RetryOptions } from "./basics.ts";
import type { logLevel } from "./enums.ts";

export interface KafkaConfig {
  /** Addresses as `host:port`. */
  brokers: string[] | BrokersFunction;
  clientId?: string;
  ssl?: boolean | ConnectionOptions;
  sasl?: SASLOptions | Mechanism;
  socketFactory?: ISocketFactory;
  /** The timeout for opening a socket; one second by default. */
  connectionTimeout?: number;
  /** Ten seconds by default. */
  authenticationTimeout?: number;
  /** Has no effect: the client authenticates again after 85% of a session. */
  reauthenticationThreshold?: number;
  /** 30 seconds by default. */
  requestTimeout?: number;
  /** With false, requests have no timeout. */
  enforceRequestTimeout?: boolean;
  retry?: RetryOptions;
  logLevel?: logLevel;
  logCreator?: logCreator;
}

export type BrokersFunction = () => Promise<string[]> | string[];

export interface ISocketFactoryArgs {
  host: string;
  port: number;
  ssl: ConnectionOptions;
  /** Must be called when the socket is ready. */
  onConnect: () => void;
}

export type ISocketFactory = (destination: ISocketFactoryArgs) => Socket;

export interface OauthbearerProviderResponse {
  /** The token. */
  value: string;
}

type PasswordOptions<Name> = { mechanism: Name; username: string; password: string };

export type SASLOptions =
  | PasswordOptions<"plain">
  | PasswordOptions<"scram-sha-256">
  | PasswordOptions<"scram-sha-512">
  | { mechanism: "oauthbearer"; oauthBearerProvider: () => Promise<OauthbearerProviderResponse> }
  | {
      mechanism: "aws";
      authorizationIdentity: string;
      accessKeyId: string;
      secretAccessKey: string;
      sessionToken?: string;
    };

export type SASLMechanism = SASLOptions["mechanism"];

/** A SASL mechanism of the program. */
export type Mechanism = {
  mechanism: string;
  authenticationProvider: (connection: AuthenticationProviderArgs) => Authenticator;
};

export type Authenticator = { authenticate: () => Promise<void> };

export type AuthenticationProviderArgs = {
  host: string;
  port: number;
  logger: Logger;
  // biome-ignore lint/suspicious/noConfusingVoidType: there is no result without `response`.
  saslAuthenticate: <Parsed>(exchange: SaslAuthenticateArgs<Parsed>) => Promise<Parsed | void>;
};

/** The bytes of a request and of a response begin with their length as an int32. */
export type SaslAuthenticateArgs<Parsed> = {
  request: SaslAuthenticationRequest;
  response?: SaslAuthenticationResponse<Parsed>;
};

export type SaslAuthenticationRequest = { encode: () => Promise<Buffer> | Buffer };

export type SaslAuthenticationResponse<Parsed> = {
  decode: (received: Buffer) => Promise<Buffer> | Buffer;
  parse: (decoded: Buffer) => Parsed;
};
