/** What the web server and the worker share: the client, and the topic in which each key is one conversation. */
import { json, Kafka, type Topic } from "samsa/client";

export type ChatEvent =
  | { type: "question"; text: string }
  /** An answer begins. If it begins again after a crash, its earlier tokens no longer count. */
  | { type: "start" }
  | { type: "token"; text: string }
  | { type: "end" };

export const kafka: Kafka = new Kafka({ brokers: process.env.BROKERS ?? "127.0.0.1:9092" });
export const chats: Topic<string, ChatEvent> = kafka.topic("chats", { value: json<ChatEvent>(), keyed: true });
